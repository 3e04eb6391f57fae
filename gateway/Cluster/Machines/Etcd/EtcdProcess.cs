using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Gateway.Replication.Disks;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>One run of etcd as a child that cannot outlive this process.</summary>
/// <remarks>
/// The kernel kills the child when the <em>thread</em> that started it ends (PR_SET_PDEATHSIG). So it is started by a thread of its own,
/// which reads its output until it has ended.
/// </remarks>
internal sealed partial class EtcdProcess
{
    private const int Terminate = 15;
    private const int Kill = 9;
    private const int CauseCharactersMax = 400;

    /// <summary>Closes the gap in which the parent may have died before the child asked for the signal.</summary>
    private const string IfParentLives = """[ "$PPID" = "$0" ] && exec "$@" 2>&1""";

    /// <summary>etcd would wait for the watches of other machines. It is safe to kill at any moment.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource<int> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ILogger _logger;
    private string _lastMessage = "";
    private string? _fatalMessage;

    public EtcdProcess(EtcdProgram program, IEnumerable<string> arguments, ILogger logger)
    {
        _logger = logger;

        // In a session of its own, it does not get the Ctrl-C of the terminal, and is stopped in its turn.
        var start = EtcdProgram.Isolated(
            program.SetSid,
            [
                program.SetPriv, "--pdeathsig", "KILL", "--inh-caps", "-all", "--no-new-privs",
                "/bin/sh", "-c", IfParentLives, Environment.ProcessId.ToString(CultureInfo.InvariantCulture), program.File, .. arguments,
            ]);
        new Thread(() => _ended.SetResult(Run(start))) { Name = "etcd", IsBackground = true }.Start();
    }

    /// <summary>Completes with the cause.</summary>
    public Task<string> Ended => _ended.Task;

    public async Task StopAsync(TimeProvider time)
    {
        if (await Task.WhenAny(Ended, _started.Task) == Ended) return;

        var id = await _started.Task;
        if (!Ended.IsCompleted) _ = Signal(id, Terminate);
        await ((Task)Ended).WaitAsync(StopTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Ended.IsCompleted) _ = Signal(id, Kill);
        await Ended;
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int process, int signal);

    private string Run(ProcessStartInfo start)
    {
        using var process = new Process { StartInfo = start };
        try
        {
            ChildProcesses.Start(process);
        }
        catch (Win32Exception error)
        {
            return error.Message;
        }

        _started.SetResult(process.Id);
        while (process.StandardOutput.ReadLine() is { } line) Report(line);

        // Only the programs before etcd write here.
        while (process.StandardError.ReadLine() is { } line) Report(line);
        process.WaitForExit();
        var cause = process.ExitCode == 128 + Kill ? "killed" : _fatalMessage ?? _lastMessage;
        return $"{cause[..Math.Min(cause.Length, CauseCharactersMax)]} (exit code {process.ExitCode})".TrimStart();
    }

    // While a machine is offline, etcd repeats warnings and errors many times a second. What matters of them is logged by the
    // membership, or is the cause of the end.
    private void Report(string line)
    {
        var (level, message) = Parse(line);
        if (level is "fatal" or "panic" || line.StartsWith("panic: ", StringComparison.Ordinal)) _fatalMessage ??= message;
        if (message.Length > 0) _lastMessage = message;
        Log.Output(_logger, line);
    }

    private static (string? Level, string Message) Parse(string line)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            return (Text("level"), Text("error") is { } error ? $"{Text("msg")}: {error}" : Text("msg") ?? "");

            string? Text(string name) => json.RootElement.TryGetProperty(name, out var value) ? value.ToString() : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return (null, line);
        }
    }
}
