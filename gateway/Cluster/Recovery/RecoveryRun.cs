using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Gateway.Replication.Links;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>The recovery of a gateway and its nodes, or of a machine that continues alone.</summary>
internal sealed class RecoveryRun(string data, RecoveryControl control, RemoteNodes remote, TimeProvider time) : IRecovery
{
    private readonly NodeSurvey _nodes = new();
    private readonly MachineDirectory _machine = new(data);
    private Guid? _formerCluster;

    public RecoveryPlan? Plan { get; private set; }

    public async Task<RecoveryReport> PlanAsync(RecoveryRequest request, ClusterSecret secret, CancellationToken cancellation)
    {
        if (request.Addresses.Count > 0) throw OperationException.Invalid("--from: only the machines of a cluster take an address here");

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
        Plan = await RecoveryPlan.MakeAsync(present, found, request, cancellation);
        _formerCluster ??= FindOther(secret.Cluster, [Plan.Restored?.Values.Cluster]);
        return RecoveryReport.Of(Plan, secret.Cluster, _formerCluster, _nodes);
    }

    public Task<string?> ApplyAsync(Guid cluster, CancellationToken cancellation) =>
        new RecoveryWriter(data, control, remote, _nodes, time).WriteAsync(Plan!, cluster, _formerCluster, cancellation);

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
