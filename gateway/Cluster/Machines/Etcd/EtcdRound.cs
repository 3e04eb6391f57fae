using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>A round of <see cref="EtcdMembership"/>, and what it remembers for the next one.</summary>
/// <remarks>One round at a time. Any thread may read the properties.</remarks>
/// <param name="own">Disposed with this object.</param>
/// <param name="fail">Called when the process must start again.</param>
internal sealed class EtcdRound(
    EtcdSite site, EtcdMemory memory, EtcdControlPlane client, EtcdSurveyor surveyor, OwnSeat own, Action<Exception> fail, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan LearnerPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ResignTimeout = TimeSpan.FromSeconds(1);

    private readonly LeaderDuties _duties = new(site, surveyor, client, logger);
    private readonly TaskCompletionSource _found = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile EtcdMemory _memory = memory;
    private volatile EtcdReport _report = new(false, []);
    private volatile EtcdSurvey? _survey;
    private (ulong Id, long Since) _silentLearner;

    public EtcdMemory Memory => _memory;

    public EtcdReport Report => _report;

    /// <inheritdoc cref="EtcdMembership.Survey"/>
    public EtcdSurvey? Survey => _survey;

    /// <inheritdoc cref="EtcdMembership.Found"/>
    public Task Found => _found.Task;

    /// <summary>True if it has changed something.</summary>
    public async Task<bool> RunAsync(EtcdChanges changes, CancellationToken stop)
    {
        var (survey, report) = await surveyor.TakeAsync(_memory, stop);
        (_survey, _report) = (survey, report);
        if (FindSuccessor(survey, changes) is { } successor)
        {
            await YieldAsync(successor);
            return true;
        }

        if (survey is null)
        {
            client.Use(site.EndpointsOf(_memory.Machines));
            throw new ControlPlaneException(
                "a majority of its voters is unreachable. Start those machines; only if they are permanently lost, see nasgate recover");
        }

        _memory = survey.ToMemory();
        client.Use(site.EndpointsOf([.. _memory.Machines.Where(machine => survey.Seats.Any(
            one => one.IsHealthy && one.ClientUrl == machine.Url))]));
        _found.TrySetResult();
        site.Files.Save(_memory);

        var isLearnerLost = IsLost(survey.Learner);
        return await own.StepAsync(survey, isLearnerLost, stop)
            || (survey.SeatAt(site.PeerUrl) is { IsLeader: true } seat && await _duties.StepAsync(survey, seat, isLearnerLost, stop));
    }

    /// <summary>Gives up the leadership, if this machine has it.</summary>
    public async ValueTask DisposeAsync()
    {
        await own.DisposeAsync();
        using var limit = new CancellationTokenSource(ResignTimeout, site.Time);
        try
        {
            if (_survey?.SeatAt(site.PeerUrl) is { Peer.IsLearner: false }) await _duties.ResignAsync(_survey, limit.Token);
        }
        catch (Exception error) when (error is ControlPlaneException or OperationCanceledException)
        {
            Log.StepPostponed(logger, error.Message);
        }
    }

    private EtcdMemory? FindSuccessor(EtcdSurvey? survey, EtcdChanges changes)
    {
        var named = survey?.Notes.Successor ?? changes.Successor;
        if (named?.Generation > _memory.Generation) return named;

        return _memory.Generation != 0 && survey?.Notes.Generation > _memory.Generation ? survey.ToMemory() : null;
    }

    // Everything that this process has read comes from the replaced etcd, so it must start again.
    private async Task YieldAsync(EtcdMemory successor)
    {
        await own.LeaveAsync();
        site.Files.Save(successor);
        fail(new StartException(
            "the cluster was recovered on another machine; start this machine again to follow it. Its nodes are unchanged. If that "
            + "recovery was a mistake, switch off the machine that ran it, start all others, stop one that is not a witness, and name "
            + "them all there in nasgate recover --from"));
    }

    private bool IsLost(EtcdSeat? learner)
    {
        var id = learner is { IsHealthy: false } ? learner.Peer.Id : 0;
        if (id != _silentLearner.Id) _silentLearner = (id, site.Time.GetTimestamp());
        return id != 0 && site.Time.GetElapsedTime(_silentLearner.Since) >= LearnerPatience;
    }
}
