using System.Runtime.InteropServices;

namespace Gateway.Cli;

/// <summary>Runs a command, and cancels it on Ctrl-C and SIGTERM.</summary>
/// <remarks>System.CommandLine could cancel it too, but does not report which signal it received.</remarks>
internal static class StopSignals
{
    /// <summary>Stopping takes at most five seconds, and the rest is margin.</summary>
    private static readonly TimeSpan EndingMax = TimeSpan.FromSeconds(8);

    /// <returns>The command's exit code, or that of the signal if the command was cancelled or did not end in time.</returns>
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> command)
    {
        using var stop = new CancellationTokenSource();
        var received = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = command(stop.Token);

        // Registered after the command has begun to wait. Before that it may ask for a password, and a signal ends the process at once.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => Receive(signal, ExitCode.Interrupted));
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => Receive(signal, ExitCode.Terminated));
        if (await Task.WhenAny(running, received.Task) == running) return await running;

        await stop.CancelAsync();
        try
        {
            return await running.WaitAsync(EndingMax);
        }
        catch (Exception error) when (error is OperationCanceledException or TimeoutException)
        {
            return await received.Task;
        }

        void Receive(PosixSignalContext signal, int exitCode)
        {
            signal.Cancel = true;
            received.TrySetResult(exitCode);
        }
    }
}
