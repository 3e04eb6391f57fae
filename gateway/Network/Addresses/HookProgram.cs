using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Gateway.Replication.Disks;

namespace Gateway.Network.Addresses;

/// <summary>Runs a hook program: without a shell, arguments or input, with its own environment, for at most ten seconds.</summary>
internal static class HookProgram
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Output beyond this is discarded.</summary>
    public const int OutputLettersMax = 4096;

    // After the program has ended, its last output is still read. A process that it left running may keep the pipes open for ever.
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(0.5);

    private const string ProgramPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <param name="program">Absolute path.</param>
    /// <param name="environment">All variables that the program gets besides PATH. Those of this process may contain secrets.</param>
    /// <param name="cancellation">Kills the program and the processes that it has started.</param>
    /// <returns>What the program printed, and what went wrong; empty if nothing did.</returns>
    /// <exception cref="OperationCanceledException">The program was ended by <paramref name="cancellation"/>.</exception>
    public static async Task<(string Output, string Trouble)> RunAsync(
        string program, IReadOnlyDictionary<string, string?> environment, TimeProvider time, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        start.Environment.Clear();
        start.Environment["PATH"] = ProgramPath;
        foreach (var (name, value) in environment) start.Environment[name] = value;

        using var process = new Process { StartInfo = start };
        try
        {
            ChildProcesses.Start(process);
        }
        catch (Win32Exception error)
        {
            return ("", $"cannot start it: {error.Message}");
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        var output = new StringBuilder();
        var reading = Task.WhenAll(
            ReadAsync(process.StandardOutput, output, ended.Token), ReadAsync(process.StandardError, output, ended.Token));
        try
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync(ended.Token);
            timeout.CancelAfter(OutputTimeout);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            process.Kill(entireProcessTree: true);
            return (Text(output), $"timed out after {Timeout.TotalSeconds:0} s");
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
        finally
        {
            await reading;
        }

        return (Text(output), process.ExitCode == 0
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $"exit code {process.ExitCode}"));
    }

    /// <summary>Reads to the end, or until cancelled.</summary>
    private static async Task ReadAsync(StreamReader reader, StringBuilder output, CancellationToken cancellation)
    {
        var buffer = new char[1024];
        try
        {
            while (await reader.ReadAsync(buffer, cancellation) is > 0 and var length)
            {
                lock (output) output.Append(buffer, 0, Math.Min(length, OutputLettersMax - output.Length));
            }
        }
        catch (OperationCanceledException)
        {
            // Keep the output so far.
        }
    }

    // Puts the output on one line, so that it cannot look like other lines of the log.
    private static string Text(StringBuilder output)
    {
        lock (output) return string.Concat(output.ToString().Trim().Select(letter => char.IsControl(letter) ? ' ' : letter));
    }
}
