using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>Finds the members of etcd and asks each how it is. Keeps one connection to each machine that it has asked.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class EtcdSurveyor(EtcdSite site) : IDisposable
{
    private const int ConnectionsMax = 4 * MachineRecords.MachinesMax;

    private readonly Dictionary<string, EtcdAdministration> _members = [];

    /// <exception cref="ControlPlaneException">A certificate cannot be read.</exception>
    public EtcdAdministration At(string clientUrl)
    {
        lock (_members)
        {
            if (_members.TryGetValue(clientUrl, out var known)) return known;
        }

        var opened = new EtcdAdministration(new Uri(clientUrl), site.ClientOptions([]) with { AttemptTimeout = Patience }, site.Time);
        lock (_members)
        {
            if (_members.Count >= ConnectionsMax) Dispose();
            if (!_members.TryAdd(clientUrl, opened)) opened.Dispose();
            return _members[clientUrl];
        }
    }

    /// <summary>The survey is null if no etcd of the remembered generation, or of a later one, has a quorum.</summary>
    /// <exception cref="StartException">A record cannot be read.</exception>
    public async Task<(EtcdSurvey? Survey, EtcdReport Report)> TakeAsync(EtcdMemory memory, CancellationToken cancellation)
    {
        var statuses = new Dictionary<string, EtcdStatus?>();
        var members = memory.Machines.Where(machine => machine.Role != EtcdRole.Client).ToList();
        await AskAsync(statuses, members.Select(machine => machine.Url), cancellation);
        var survey = await TryTakeAsync(statuses, memory.Generation, cancellation);
        if (survey is null && members.Count < memory.Machines.Count)
        {
            // The votes may have moved while this machine was offline.
            await AskAsync(statuses, memory.Machines.Select(machine => machine.Url), cancellation);
            survey = await TryTakeAsync(statuses, memory.Generation, cancellation);
        }

        var places = members.Select(machine => new EtcdPlace(machine.Name, machine.Role, false, statuses[machine.Url] is not null));
        return (survey, survey?.ToReport() ?? new EtcdReport(false, [.. places]));
    }

    /// <summary>Null if the member does not respond, or knows no leader.</summary>
    public async Task<EtcdStatus?> StatusAsync(string clientUrl, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(StatusTimeout, site.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            return await At(clientUrl).StatusAsync(either.Token) is { Leader: not 0 } status ? status : null;
        }
        catch (Exception error) when (error is ControlPlaneException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    public void Dispose()
    {
        lock (_members)
        {
            foreach (var member in _members.Values) member.Dispose();
            _members.Clear();
        }
    }

    private static TimeSpan StatusTimeout => TimeSpan.FromSeconds(1.5);

    private static TimeSpan Patience => TimeSpan.FromSeconds(3);

    private async Task AskAsync(Dictionary<string, EtcdStatus?> statuses, IEnumerable<string> urls, CancellationToken cancellation)
    {
        var asked = urls.Except(statuses.Keys).ToList();
        var answers = await Task.WhenAll(asked.Select(url => StatusAsync(url, cancellation)));
        foreach (var (url, status) in asked.Zip(answers)) statuses[url] = status;
    }

    // After a recovery, the machines may belong to two clusters of etcd. The later one counts.
    private async Task<EtcdSurvey?> TryTakeAsync(Dictionary<string, EtcdStatus?> statuses, long generation, CancellationToken cancellation)
    {
        var sources = statuses.Where(entry => entry.Value is { IsLearner: false })
            .OrderBy(entry => entry.Value!.Leader != entry.Value.Member)
            .DistinctBy(entry => entry.Value!.Cluster)
            .Select(entry => entry.Key)
            .ToList();
        EtcdSurvey? latest = null;
        foreach (var source in sources)
        {
            try
            {
                var notes = await EtcdNotes.ReadAsync(At(source).ValuesOf(EtcdSite.NotesId), cancellation);
                if (notes.Founding is null || notes.Generation < generation) continue;

                generation = notes.Generation;
                latest = null;
                latest = await TakeAtAsync(source, notes, statuses, cancellation);
            }
            catch (ControlPlaneException)
            {
                // It has just lost its leader or its quorum. The caller reports that there is none, and asks again.
            }
        }

        return latest;
    }

    private async Task<EtcdSurvey> TakeAtAsync(
        string source, EtcdNotes notes, Dictionary<string, EtcdStatus?> statuses, CancellationToken cancellation)
    {
        // The records are read last: a machine has its record before it has a member, so no new member is taken for a removed one.
        var peers = await At(source).ListMembersAsync(cancellation);
        var machines = await new MachineRecords(At(source).ValuesOf(site.Identity.Cluster)).ListAsync(cancellation);
        await AskAsync(statuses, peers.Select(EtcdSeat.ClientUrlOf), cancellation);
        var seats = peers.Select(peer => new EtcdSeat(
            peer,
            machines.FirstOrDefault(machine => EtcdSite.PeerUrlOf(machine) == peer.Url),
            statuses[EtcdSeat.ClientUrlOf(peer)] is { } status && status.Member == peer.Id ? status : null));
        return new EtcdSurvey(source, [.. seats], machines, notes);
    }
}
