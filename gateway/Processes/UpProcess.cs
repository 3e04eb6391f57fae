using System.Globalization;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Telemetry;

namespace Gateway.Processes;

/// <summary>
/// <c>nasgate up</c>: runs backend nodes and a gateway in one process. They use the same protocol as separate machines, but in
/// memory.
/// </summary>
internal static class UpProcess
{
    /// <summary>How many nodes are opened at the same time. Each reads a journal segment into memory.</summary>
    private const int OpeningsMax = 3;

    /// <param name="witness">Whether a new volume uses the last node as a witness.</param>
    /// <param name="stop">Stops the process cleanly.</param>
    public static async Task<int> RunAsync(GatewayOptions options, int nodeCount, bool witness, CancellationToken stop)
    {
        using var log = ProcessLog.Open(options.Process);
        var (time, loggers) = (options.Process.Time, log.Factory);
        using var host = new ProcessHost(GatewayProcess.LogCategory, loggers, time);
        var secret = ClusterSecret.FromKey(
            LostSecret.LoadUnlessLost(options.Process.SecretFile, LostSecret.FindUpData(options.Process.DataDirectory)));
        var trust = host.Add("link trust", () => new LinkTrust(secret));
        var nodes = Enumerable.Range(1, nodeCount).Select(number => "node" + number.ToString(CultureInfo.InvariantCulture))
            .Select(id => (Id: id, Part: host.Add(id, () => new NodeHost(
                id, Path.Combine(options.Process.DataDirectory, id), trust.Value, isPrivate: true, time, loggers))))
            .ToList();
        host.AddStep("open nodes", _ => Parallel.ForEachAsync(
            nodes, new ParallelOptions { MaxDegreeOfParallelism = OpeningsMax }, (node, _) => new ValueTask(node.Part.Value.StartAsync())));
        host.Add("node metrics", () => new NodeMetrics(() => nodes.SelectMany(node => node.Part.Value.Copies()), time));

        // The first password is shown only once, so it is created only when SMB is enabled. History is safe to enable, because
        // there is no other gateway, and so none of an older version.
        options = options with { MakesFirstUser = options.Smb.Port != 0, KeepsHistory = true };
        return await GatewayProcess.RunAsync(host, options, Addresses, secret, trust, stop);

        List<NodeAddress> Addresses() =>
            [.. nodes.Select((node, at) => new NodeAddress(node.Id, node.Part.Value) { Witness = witness && at == nodeCount - 1 })];
    }
}
