using System.Globalization;
using Gateway.Replication;
using Gateway.Replication.Nodes;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.RowsBench;

/// <summary>What the start of a node costs. Each start needs its own process.</summary>
internal static class NodeStart
{
    private const int IdleReadsMax = 20;

    public static async Task RunAsync(string directory)
    {
        var options = new BackendNodeOptions { Node = "n", DataDirectory = directory, Cluster = Guid.Empty, Failed = error => Environment.FailFast("The node failed.", error) };
        var (reads, processor) = (CountReads(), Environment.CpuUsage.TotalTime);
        using var node = BackendNode.Open(options, BootTimeProvider.Instance, NullLogger<BackendNode>.Instance);
        (reads, processor) = (CountReads() - reads, Environment.CpuUsage.TotalTime - processor);

        // The index is written in the background.
        var started = CountReads();
        for (long before = -IdleReadsMax; CountReads() is var now && now - before > IdleReadsMax; before = now) await Task.Delay(TimeSpan.FromSeconds(5));

        var (slices, heap) = (node.Requests.Condition(new NodeConditionRequest(Guid.Empty)).SliceCount, GC.GetTotalMemory(forceFullCollection: true));
        await Console.Out.WriteLineAsync(
            $"{slices,11:N0} slices {reads,8:N0} reads {processor.TotalSeconds,5:N1} s cpu; then {CountReads() - started,8:N0} reads;"
            + $" heap {heap >> 20,5:N0} MiB, {(double)heap / slices,5:N1} B a slice, counted {IndexMemory.Shared.Bytes >> 20,5:N0} MiB; peak {Field("status", "VmHWM") >> 10,5:N0} MiB");
    }

    private static long CountReads() => Field("io", "syscr");

    private static long Field(string file, string name) => long.Parse(
        File.ReadLines($"/proc/self/{file}").First(line => line.StartsWith(name, StringComparison.Ordinal)).Where(char.IsAsciiDigit).ToArray(),
        CultureInfo.InvariantCulture);
}
