using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway.Cli.Processes;

/// <summary>
/// Holds the start of a member while its certificates cannot be valid by its clock. A machine without a battery boots in the past, and
/// gets the time a little later.
/// </summary>
internal static partial class ClockWait
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(1);

    /// <summary>Must come before all parts that use a certificate.</summary>
    public static void Add(ProcessHost host, MachineDirectory directory, MachineRecord own) => host.AddStep("check clock", async stop =>
    {
        if (File.Exists(directory.RemovedFile) || Find(directory, own, host.Loops.Time) is not { } problem) return;

        LogWaits(host.Logger, problem);
        await host.Lifetime.WaitForAsync($"the right time: {problem}", WaitAsync(directory, own, host.Loops.Time, stop));
    });

    [LoggerMessage(5016, LogLevel.Error, "This machine cannot start yet: {Problem}.")]
    private static partial void LogWaits(ILogger logger, string problem);

    private static async Task WaitAsync(MachineDirectory directory, MachineRecord own, TimeProvider time, CancellationToken stop)
    {
        while (Find(directory, own, time) is not null) await Task.Delay(LookAgain, time, stop);
    }

    private static string? Find(MachineDirectory directory, MachineRecord own, TimeProvider time)
    {
        try
        {
            return new CertificateFiles(directory).FindTimeProblem(own, time.GetUtcNow());
        }
        catch (Exception error) when (error is CertificateException or IOException or UnauthorizedAccessException)
        {
            throw new StartException(error.Message, error);
        }
    }
}
