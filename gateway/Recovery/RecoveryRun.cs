using Gateway.Machines;
using Gateway.Machines.Joining;
using Gateway.Replication.Links;
using Gateway.Replication.Salvage;

namespace Gateway.Recovery;

/// <summary>One run of <c>nasgate recover</c>: <see cref="PlanAsync"/> only reads, and <see cref="ApplyAsync"/> writes.</summary>
/// <remarks>The nodes of the data directory cannot start until this is disposed.</remarks>
internal sealed class RecoveryRun(string data, RecoveryControl control, RemoteNodes remote, TimeProvider time) : IAsyncDisposable
{
    private readonly NodeSurvey _nodes = new();
    private readonly MachineDirectory _machine = new(data);
    private RecoveryPlan? _plan;
    private Guid? _formerCluster;

    /// <param name="secret">The cluster's secret. Any other will do in place of a new one that does not exist yet.</param>
    /// <exception cref="OperationException">Something is running, or the data belongs to another secret.</exception>
    public async Task<RecoveryReport> PlanAsync(RecoveryRequest request, ClusterSecret secret, CancellationToken cancellation)
    {
        _nodes.LockOwn(data);
        var identity = _machine.ReadIdentity();
        request = request with
        {
            OwnsNodes = _nodes.Own.Count > 0,
            IsMachine = identity is not null || ControlMove.IsRetired(data),
            MachineName = identity?.Name,
        };
        if (identity is not null)
            await LastMachine.RequireAsync(identity, [.. _nodes.Own.Select(node => node.Name)], request, time, cancellation);

        var present = await control.ReadAsync(secret.Cluster, request.IsMachine, cancellation);
        _formerCluster = FindOther(secret.Cluster, [.. _nodes.Own.SelectMany(node => node.Clusters), present.Cluster]);
        if (_formerCluster is not null && !request.NewSecret)
        {
            throw OperationException.Conflict(
                $"the data in {data} belongs to another secret: restore the right secret file, or if it is lost, use --new-secret");
        }

        var found = await _nodes.ReadAsync(Others(present), new RecordsSeal(secret), request.NewSecret, cancellation);
        request = new NodeNames(data, _nodes.Own).Restore(request, identity, present, found);
        _plan = await RecoveryPlan.MakeAsync(present, found, request, cancellation);
        _formerCluster ??= FindOther(secret.Cluster, [_plan.Restored?.Values.Cluster]);
        return RecoveryReport.Of(_plan, secret.Cluster, _formerCluster, _nodes);
    }

    /// <summary>Carries out the plan.</summary>
    /// <param name="cluster">The id that follows from the secret, which exists by now.</param>
    /// <returns>Where the replaced things are kept; null if there were none.</returns>
    public Task<string?> ApplyAsync(Guid cluster, CancellationToken cancellation) =>
        new RecoveryWriter(data, control, remote, _nodes, time).WriteAsync(_plan!, cluster, _formerCluster, cancellation);

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private static Guid? FindOther(Guid cluster, Guid?[] found) => Array.Find(found, id => id is not null && id != cluster);

    private List<RunningNode> Others(ControlValues present)
    {
        var others = remote.Find(present);
        return others.Count > 0 || _nodes.Own.Count > 0
            ? others
            : throw new OperationException(
                ErrorCode.NotFound, $"no nodes found in {data} or in the control plane: specify --data, or name them with --nodes");
    }
}
