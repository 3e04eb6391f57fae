namespace Gateway.Cluster.Machines.Etcd;

/// <summary>Which programs may run a member of a cluster of etcd.</summary>
/// <remarks>
/// etcd keeps a cluster version: the lowest minor version of its members, which never goes down. An older program cannot join. One that
/// is two minor versions newer writes entries on which the others fail at every start.
/// </remarks>
internal static class EtcdVersions
{
    /// <summary>Says why the program must not run, and what to install; null if it may, or if the cluster has no version yet.</summary>
    public static string? FindMismatch(Version program, Version? cluster)
    {
        if (cluster is null || (program.Major == cluster.Major && program.Minor - cluster.Minor is 0 or 1)) return null;

        return $"this machine has etcd {program}, but the cluster runs etcd {cluster.ToString(2)}: "
            + $"install {cluster.ToString(2)} or {cluster.Major}.{cluster.Minor + 1} here, or set {EtcdProgram.Variable} to its path";
    }

    /// <summary>Adds the remedy to a cause of etcd's end that has a known one.</summary>
    public static string Explain(string failure) => failure.Contains("too many learner", StringComparison.Ordinal)
        ? $"{failure}: etcd 3.5.1 to 3.5.19 leave data that 3.6 refuses; run the latest 3.5 on all machines before 3.6"
        : failure;
}
