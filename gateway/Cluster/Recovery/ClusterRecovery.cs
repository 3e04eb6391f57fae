using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Salvage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Recovery;

/// <summary>
/// Continues a cluster with some of its machines, or at new addresses (ADR 55). It reads the nodes of all of them, and founds etcd again
/// with the records that the volumes have saved. Authority, names and content stay as they are.
/// </summary>
internal sealed class ClusterRecovery(RemainingMachines remaining, TimeProvider time) : IRecovery
{
    private readonly NodeSurvey _nodes = new();
    private readonly CertificateFiles _files = new(remaining.Directory);
    private DirectoryLock? _lock;
    private LinkTls? _tls;
    private (RecoveryPlan Plan, RecoveredMachines Machines, ClusterSecret Secret)? _planned;

    public RecoveryPlan? Plan => _planned?.Plan;

    public async Task<RecoveryReport> PlanAsync(RecoveryRequest request, ClusterSecret secret, CancellationToken cancellation)
    {
        var found = await SurveyAsync(secret, cancellation);
        request = request with
        {
            From = [.. remaining.Named.SelectMany(machine => machine.Nodes).Select(node => node.Name)],
            MachineName = remaining.Own.Name,
        };
        var plan = await RecoveryPlan.MakeAsync(ControlValues.None, found, request, cancellation);
        var volumes = new List<PlannedVolume>();
        foreach (var volume in plan.Volumes) volumes.Add(await CountMissingAsync(volume, cancellation));
        plan = plan with { Volumes = volumes };

        var report = RecoveryReport.Of(plan, secret.Cluster, null, _nodes);
        if (!report.Changes) return report;

        var machines = new RecoveredMachines(remaining, plan.Restored?.Values ?? ControlValues.None);
        machines.RequireKnown();

        // The records also have the machines that have joined or moved while this one was off.
        await remaining.RequireSilentAsync(machines.Abandoned, time, cancellation);
        _planned = (plan, machines, secret);
        return report with
        {
            Machines = [.. remaining.Named.Select(machine => machine.Name)],
            Abandoned = [.. machines.Abandoned.Select(machine => machine.Name)],
        };
    }

    // The other machines see the new etcd only when this one starts, which it refuses before all is done. So all can be repeated.
    public async Task<string?> ApplyAsync(Guid cluster, CancellationToken cancellation)
    {
        var (plan, machines, secret) = _planned ?? throw new InvalidOperationException("Nothing was planned.");
        EtcdProgram.Find();
        using var authority = _files.OpenAuthority(secret);
        foreach (var volume in plan.Forced) _nodes.KeepLastFlush(volume);

        var certificates = new RecoveredCertificates(remaining, authority, time.GetUtcNow());
        certificates.SaveOwn();
        _files.RepairRevocationList();
        var identity = machines.SaveIdentity();
        await EtcdFounding.RunHiddenAsync(new EtcdSite(remaining.Directory, identity, new BackgroundLoops(time)), FillAsync, cancellation);
        return null;

        async Task FillAsync(IControlPlane control, CancellationToken stop)
        {
            var values = new RecoveredValues(plan, cluster, null);
            var document = new ClusterDocument(cluster, values.Settings().With(values.Volumes()).All);
            await ClusterImport.RunAsync(control, cluster, document, overwrites: true, stop);
            foreach (var volume in plan.Forced)
            {
                foreach (var copy in volume.Survivors) await copy.FenceAsync(volume.Record!, stop);
            }

            await machines.WriteAsync(control, stop);
            await certificates.WriteAsync(control, machines.Abandoned, stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        if (_tls is not null) await _tls.DisposeAsync();
        _lock?.Dispose();
    }

    // A majority of the voters has the whole journal. The content of a spread volume may be on other nodes.
    private static async Task<PlannedVolume> CountMissingAsync(PlannedVolume volume, CancellationToken cancellation)
    {
        if (volume is not { Action: RecoveryAction.Rebuild, Record: { Layout: { } layout } record }) return volume;

        var voters = volume.Found.Copies.Where(copy => record.AllMembers().Any(member => member.NodeId == copy.Head.Node)).ToList();
        var storage = volume.Found.Copies.Where(copy => layout.Find(copy.Head.Node) is not null);
        return await MissingSlices.FindAsync(volume.Found.Scan, voters, storage, cancellation) is { } missing
            ? volume with { MissingBytes = missing.Bytes }
            : volume with { Warnings = [.. volume.Warnings, "Its journal or checkpoints are damaged, so its content was not counted."] };
    }

    private async Task<IReadOnlyList<FoundVolume>> SurveyAsync(ClusterSecret secret, CancellationToken cancellation)
    {
        var (directory, own) = (remaining.Directory, remaining.Own);
        if (secret.Cluster != remaining.Identity.Cluster)
            throw OperationException.Conflict($"the data in {directory.DataDirectory} belongs to another secret: restore the right one");

        _lock = DirectoryLock.TryTake(directory.Root)
            ?? throw OperationException.Conflict($"{directory.DataDirectory} is in use by a running nasgate: stop it on this machine only");

        // Damage must show before anything is changed.
        new EtcdFiles(directory).ReadMemory();
        _nodes.LockOwn(directory.DataDirectory);
        _nodes.NameOwn([.. own.Nodes.Select(node => node.Name)]);
        _tls = LinkTls.Open(
            _files.LinkFilesOf(CertificateFiles.Gateway), LinkRole.Gateway, own.Name, secret.Cluster, time, NullLogger.Instance);
        _tls.Revoke(_files.ReadRevoked().Keys);
        var found = await _nodes.ReadAsync(remaining.ListNodes(new LinkTrust(_tls), time), new RecordsSeal(secret), false, cancellation);
        await remaining.RequireAsync(_nodes.Unreachable, time, cancellation);
        return found.Any(volume => volume.Copies.Any(copy => copy.Head.HasOwner))
            ? throw OperationException.Conflict(
                "a volume is still being served. If nasgate machine list shows that etcd has no majority, restart nasgate on the machine "
                + "that serves it, and try again. Otherwise the cluster works, and needs no recovery")
            : found;
    }
}
