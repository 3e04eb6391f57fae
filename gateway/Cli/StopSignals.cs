using System.Runtime.InteropServices;

namespace Gateway.Cli;

/// <summary>Runs a command, and cancels it on Ctrl-C and SIGTERM.</summary>
/// <remarks>System.CommandLine could cancel it too, but does not report which signal it received.</remarks>
internal static partial class StopSignals
{
    private const int SigInt = 2;

    /// <summary>Stopping takes at most five seconds, and the rest is margin.</summary>
    private static readonly TimeSpan EndingMax = TimeSpan.FromSeconds(8);

    /// <returns>The command's exit code, or that of the signal if the command was cancelled or did not end in time.</returns>
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> command)
    {
        using var stop = new CancellationTokenSource();
        var received = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => Receive(signal, ExitCode.Interrupted));
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => Receive(signal, ExitCode.Terminated));

        // Only now, so that no signal kills a command that has begun. On another thread, so that one that blocks is cancelled too.
        var running = Task.Run(() => command(stop.Token));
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

    /// <summary>Ends the process by SIGINT. After Ctrl-C, bash stops a script only if its current command died of the signal.</summary>
    /// <remarks>
    /// The runtime restores the terminal and ends the process on its own thread, so the caller must not exit first.
    /// The first process of a container cannot die this way.
    /// </remarks>
    public static Task DieOfInterruptAsync() =>
        Environment.ProcessId != 1 && Raise(SigInt) == 0 ? Task.Delay(EndingMax) : Task.CompletedTask;

    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);
}
