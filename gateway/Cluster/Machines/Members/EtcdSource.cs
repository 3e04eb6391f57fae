using Gateway.Cluster.Machines.Etcd;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Reports the members of the managed etcd.</summary>
/// <param name="Last">From memory, for display.</param>
/// <param name="ReadAsync">Asks the members, for decisions.</param>
internal sealed record EtcdSource(Func<EtcdReport> Last, Func<CancellationToken, Task<EtcdReport>> ReadAsync)
{
    /// <summary>For a gateway that is not part of a machine. It vouches for nothing.</summary>
    public static readonly EtcdSource None = Of(() => new EtcdReport(HasQuorum: false, []));

    public static EtcdSource Of(Func<EtcdReport> report) => new(report, _ => Task.FromResult(report()));
}
