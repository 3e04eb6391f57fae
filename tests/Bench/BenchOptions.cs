using System.Globalization;

namespace Gateway.Bench;

/// <summary>The command line.</summary>
internal sealed record BenchOptions
{
    public const string Usage = """
        bench nfs    --target NAME=ADDRESS:NFSPORT:MOUNTPORT:EXPORT ... [--pid PID] [--rounds 5] [--warm-up 1]
                     [--megabytes 200] [--files 2000] [--depth 16] [--only PHASE] [--rest 0] [--directory DIR] [--check]
        bench history --target HISTORY --target WITHOUT --nasgate FILE [--pid PID ...] [--rounds 5] [--warm-up 1]
                     [--megabytes 200] [--files 100000] [--depth 16] [--check]
        bench growth --target ... [--pid PID] [--files 1000000] [--depth 64]
        bench single --target ... --directory DIR [--rounds 5]
        bench flush  --directory DIR
        bench idle   --target ... --pid PID [--rounds 5]
        bench degraded --target ... --pid PID --status URI --token TOKEN [--rounds 5]
        bench write|read|creates --target ... [--name large] [--megabytes 200] [--depth 16]
        bench tree   --target ... --directory DIR [--name large] [--depth 16]
        bench churn  --target ... [--name large] [--files 2000] [--depth 16]
        bench durable --target ...
        In bench nfs, a MOUNTPORT of 4.1 loads by that version. Such a target is named like its twin, with -4.1.
        The first --target is Nasgate; ratios are to the others. --check: exit 1 when a performance target is missed.
        """;

    private static readonly string[] Commands =
        ["nfs", "history", "single", "flush", "idle", "growth", "degraded", "write", "read", "creates", "tree", "churn", "durable"];

    public string Command { get; private init; } = "";

    public IReadOnlyList<Target> Targets { get; private init; } = [];

    /// <summary>The processes of the first targets, for their memory, or the node that hangs.</summary>
    public IReadOnlyList<int> Pids { get; private init; } = [];

    /// <summary>The first of them; 0 for none.</summary>
    public int Pid => Pids is [var first, ..] ? first : 0;

    /// <summary>The file or directory on the server.</summary>
    public string Name { get; private init; } = "large";

    /// <summary>On the disk of the product, for what the disk does without it; or the tree to copy.</summary>
    public string? Directory { get; private init; }

    /// <summary>Where the gateway says how it stands.</summary>
    public Uri? Status { get; private init; }

    public string? Token { get; private init; }

    /// <summary>The program <c>nasgate</c>, which restores files.</summary>
    public string? Nasgate { get; private init; }

    /// <summary>In the directory that is restored.</summary>
    public int RestoredFiles { get; private init; } = 100_000;

    public int Rounds { get; private init; } = 5;

    public int WarmUpRounds { get; private init; } = 1;

    /// <inheritdoc cref="Comparison.Rest"/>
    public TimeSpan Rest { get; private init; }

    public LoadSize Size { get; private init; } = new(200, 2000, 16);

    public bool Check { get; private init; }

    /// <summary>An option that the command needs and has not got.</summary>
    private string? Missing => Command switch
    {
        "single" or "flush" or "tree" when Directory is null => "--directory",
        "flush" => null,
        "idle" when Pid == 0 => "--pid",
        "degraded" when Pid == 0 || Status is null || Token is null => "each of --pid, --status and --token",
        "history" when Nasgate is null => "--nasgate",
        _ when Targets.Count == 0 => "--target",
        _ => null,
    };

    /// <exception cref="FormatException">A wrong option or value.</exception>
    public static BenchOptions Parse(ReadOnlySpan<string> arguments)
    {
        if (arguments is not [var command, ..] || !Commands.Contains(command))
            throw new FormatException($"the command is one of {string.Join(", ", Commands)}");

        var options = new BenchOptions { Command = command };
        if (command == "growth")
            options = options with { Size = new LoadSize(0, 1_000_000, 64) };
        if (command == "history")
            options = options with { Size = options.Size with { OnlyWrites = true } };
        for (var i = 1; i < arguments.Length; i++)
        {
            if (arguments[i] == "--check")
            {
                options = options with { Check = true };
                continue;
            }

            if (i + 1 == arguments.Length)
                throw new FormatException($"{arguments[i]} needs a value");
            options = options.With(arguments[i], arguments[++i]);
        }

        return options.Missing is { } missing ? throw new FormatException($"{missing} is required") : options;
    }

    private BenchOptions With(string name, string value) => name switch
    {
        "--target" => this with { Targets = [.. Targets, Target.Parse(value)] },
        "--pid" => this with { Pids = [.. Pids, Number(name, value)] },
        "--name" => this with { Name = value },
        "--nasgate" => this with { Nasgate = value },
        "--directory" => this with { Directory = value },
        "--status" => this with { Status = new Uri(value) },
        "--token" => this with { Token = value },
        "--rounds" => this with { Rounds = Number(name, value) },
        "--warm-up" => this with { WarmUpRounds = Number(name, value) },
        "--rest" => this with { Rest = TimeSpan.FromSeconds(Number(name, value)) },
        "--megabytes" => this with { Size = Size with { Mebibytes = Number(name, value) } },
        "--files" when Command == "history" => this with { RestoredFiles = Number(name, value) },
        "--files" => this with { Size = Size with { Files = Number(name, value) } },
        "--only" => this with { Size = Size with { Only = PhaseNames.Parse(value) } },
        "--depth" => this with { Size = Size with { Depth = Number(name, value) } },
        _ => throw new FormatException($"{name} is no option"),
    };

    private static int Number(string name, string value) =>
        int.TryParse(value, CultureInfo.InvariantCulture, out var number) && number >= 0
            ? number
            : throw new FormatException($"{name} takes a number, not '{value}'");
}
