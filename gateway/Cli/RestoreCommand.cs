using System.CommandLine;
using System.Globalization;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>The command <c>restore</c>: files as they were become present files.</summary>
internal sealed class RestoreCommand(Verbs verbs)
{
    private readonly Argument<string> _path = new("PATH") { Description = "a file or directory, from the root of the volume; / for all" };
    private readonly Option<string?> _to = new("--to")
    {
        Description = "put a copy there instead of replacing the present",
        HelpName = "PATH",
    };

    private readonly Option<string> _at = new("--at")
    {
        Description = "the time: 2h (ago), \"2026-12-18 14:05\" (of this machine), 2026-12-18T14:05:00Z, or a snapshot",
        HelpName = "TIME",
        Required = true,
    };

    public Command Restore() =>
        verbs.Make("restore", "Make a file, a directory or a volume what it was at a time", [_path, _at, _to, verbs.Volume], RunAsync);

    /// <summary>How a shell takes a text as one word.</summary>
    internal static string Quote(string text) =>
        text.All(one => char.IsAsciiLetterOrDigit(one) || "/._-+,:@%".Contains(one))
            ? text
            : $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private async Task RunAsync(Invocation run)
    {
        var (path, at, to, volume) = (run.Get(_path), PastTimeText.ForApi(run.Get(_at)!), run.Get(_to), run.Volume);
        var began = TimeProvider.System.GetTimestamp();
        var restored = await run.AskAsync<Restored>($"POST volumes/{volume}/restore", new Restore(path, at, to));
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        var what = to is null ? $"{path} is as it was" : $"{to} is as {path} was";
        Console.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{what} at {restored.At:u} ({restored.Files:N0} files, {seconds:0.0} s)."));
        if (to is not null) return;

        var undo = PastTimeText.Format(restored.Undo.ToUnixTimeSeconds());
        var where = volume == GatewayOptions.FirstVolume ? "" : $" --volume {volume}";
        Console.Out.WriteLine($"Undo: nasgate restore {Quote(path)} --at {undo}{where}");
    }
}
