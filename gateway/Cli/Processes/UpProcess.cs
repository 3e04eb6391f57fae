using Gateway.Cluster.Backups;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Hosting.Following;
using Gateway.Hosting.Logging;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Telemetry.Metrics;

namespace Gateway.Cli.Processes;

/// <summary>
/// <c>nasgate up</c>: runs backend nodes and a gateway in one process. They use the same protocol as separate machines, but in
/// memory. After <c>invite</c> or <c>join</c> it runs a <see cref="MemberProcess"/> instead.
/// </summary>
internal static class UpProcess
{
    /// <param name="witness">Whether a new volume uses the last node as a witness.</param>
    /// <param name="stop">Stops the process cleanly.</param>
    public static async Task<int> RunAsync(GatewayOptions options, int nodeCount, bool witness, CancellationToken stop)
    {
        var directory = new MachineDirectory(options.Process.DataDirectory);
        if (!directory.IsMember && File.Exists(directory.JoiningFile))
            throw new StartException($"{directory.DataDirectory} has begun to join a cluster: run nasgate join again to finish");
        if (new RestoreMarks(directory.DataDirectory).IsUnfinished)
            throw new StartException($"a restore into {directory.DataDirectory} has not ended: wait, or empty it and restore again");
        if (SecondSiteOptions.HasOnlyCaches(directory.DataDirectory))
        {
            throw new StartException(
                $"{directory.DataDirectory} has the caches of nasgate backup serve: for a real site, run nasgate backup restore "
                + "with another --data");
        }

        if (LostMachineFile.Describe(directory) is { } loss) throw new StartException($"{loss}: {LostMachineFile.Advice}");

        using var log = ProcessLog.Open(options.Process);
        using var first = new ProcessHost(GatewayProcess.LogCategory, log.Factory, options.Process.Time);
        await using var abandoned = SetAside.WatchAbandoned(directory.DataDirectory, first.Loops);
        if (directory.IsMember) return await RunMemberAsync(first, options, directory, stop);

        var secret = ClusterSecret.FromKey(
            LostSecret.LoadUnlessLost(options.Process.SecretFile, LostSecret.FindUpData(options.Process.DataDirectory)));
        var trust = first.Add("link trust", () => new LinkTrust(secret));
        Part<SingleMachineNodes> nodes = null!;
        await using var founding = new Founding(
            directory, secret, () => nodes.Value.Nodes, first.Lifetime.Restart, first.Loops, log.Factory);
        nodes = first.Add("nodes", () => new SingleMachineNodes(directory, nodeCount, trust.Value, options.Process.Time, log.Factory)
        {
            IsFounding = () => founding.HasBegun,
        });
        var code = await RunAloneAsync(first, options, new GatewaySetup(secret, trust) { Inviter = founding }, nodes, witness, stop);
        if (!first.Lifetime.Restarts || code != ExitCode.Success || stop.IsCancellationRequested) return code;

        using var second = first.CreateSuccessor();
        var etcd = await SwitchAsync(founding, stop);

        // The console may have opened the gateway to the network since the start.
        if (options.MayChooseNetwork) options = options with { Listen = NetworkChoice.Read(directory.DataDirectory) };
        return await MemberProcess.RunAsync(second, options, directory, etcd, stop);
    }

    private static async Task<int> RunMemberAsync(
        ProcessHost host, GatewayOptions options, MachineDirectory directory, CancellationToken stop)
    {
        if (directory.ReadIdentity() is not { } before || !MovedProcess.IsNeeded(directory, before))
            return await MemberProcess.RunAsync(host, options, directory, null, stop);

        var code = await new MovedProcess(host, options.Process, directory, before).RunAsync(stop);
        if (!host.Lifetime.Restarts || code != ExitCode.Success || stop.IsCancellationRequested) return code;

        using var next = host.CreateSuccessor();
        if (options.Listen.Equals(before.Address)) options = options with { Listen = directory.ReadIdentity()!.Address };
        return await MemberProcess.RunAsync(next, options, directory, null, stop);
    }

    private static Task<int> RunAloneAsync(
        ProcessHost host, GatewayOptions options, GatewaySetup setup, Part<SingleMachineNodes> nodes, bool witness, CancellationToken stop)
    {
        host.AddStep("open nodes", _ => nodes.Value.OpenAsync());
        host.Add("node metrics", () => new NodeMetrics(nodes.Value.Copies, options.Process.Time));

        // The first password is shown only once, so it is created only when SMB is enabled. History is safe to enable, because
        // there is no other gateway, and so none of an older version.
        options = options with { MakesFirstUser = options.Smb.Port != 0, KeepsHistory = true };
        setup = setup with { Nodes = Addresses, FindOwnNode = node => nodes.Value.Find(node), Disks = () => nodes.Value };
        return GatewayProcess.RunAsync(host, options, setup, stop);

        List<NodeAddress> Addresses()
        {
            var first = nodes.Value.Nodes.Where(node => node.Disk is null).Select(node => node.Name).ToList();
            return [.. first.Select(id => new NodeAddress(id, nodes.Value.Find(id)!) { Witness = witness && id == first[^1] })];
        }
    }

    private static async Task<ManagedEtcd> SwitchAsync(Founding founding, CancellationToken stop)
    {
        try
        {
            return await founding.SwitchAsync(stop);
        }
        catch (Exception error) when (error is ControlPlaneException or IOException)
        {
            throw new StartException($"the cluster was not created, and nothing is lost; start nasgate again: {error.Message}", error);
        }
    }
}
