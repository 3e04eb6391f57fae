using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>node</c> that change the members of a volume while it is served.</summary>
internal sealed class NodeCommands(Verbs verbs)
{
    private const long MebibytesMax = 1 << 20;

    private readonly Option<bool> _witness = new("--witness") { Description = "the node votes but stores no content" };
    private readonly Option<string> _rate = new("--rate") { Description = "copy rate limit in MiB/s, or with a unit", HelpName = "MIB" };
    private readonly Option<bool> _wait = new("--wait") { Description = "wait until the change is complete" };
    private readonly Argument<string> _joins = new("NODE") { Description = "name of the node that joins, or NAME=HOST:PORT" };
    private readonly Argument<string> _leaves = new("OLD") { Description = "name of the node that leaves" };

    /// <summary>Adds the commands below the command that starts a node.</summary>
    public Command Under(Command node)
    {
        node.Subcommands.Add(Command("add", "Add a node to a volume", [_joins], [_witness]));
        node.Subcommands.Add(new NodeReports(verbs).List());
        node.Subcommands.Add(new NodeReports(verbs).Show());
        node.Subcommands.Add(Command("replace", "Replace a node of a volume with another one", [_leaves, _joins], [_witness]));
        node.Subcommands.Add(Command("remove", "Drain a node and remove it from a volume", [_leaves], []));
        node.Subcommands.Add(Command("cancel", "Cancel the membership change in progress", [], []));
        return node;
    }

    private Command Command(string verb, string description, Argument<string>[] arguments, Option[] options) =>
        verbs.Make(verb, description, [.. arguments, .. options, verbs.Volume, _rate, _wait, verbs.Json], run =>
        {
            var (name, address) = arguments.Contains(_joins) ? NameAndAddress(run.Get(_joins)) : ("", null);
            var rate = run.Get(_rate) is { } text ? BytesPerSecondOf(text) : (long?)null;
            var leaves = arguments.Contains(_leaves) ? run.Get(_leaves) : "";
            var change = new MemberChange(name, address, run.Get(_witness), leaves, Cancels: arguments.Length == 0, rate);
            return MembershipChange.AskAsync(run, change, run.Get(_wait));
        });

    /// <summary>Reads <c>50</c>, which is in MiB, <c>50M</c> or <c>50MB/s</c>.</summary>
    internal static long BytesPerSecondOf(string text)
    {
        var size = text.Trim();
        if (size.EndsWith("/s", StringComparison.OrdinalIgnoreCase)) size = size[..^2];
        if (size is [.., >= '0' and <= '9']) size += "M";
        return SizeText.TryParse(size, out var bytes) && bytes is >= 1 << 20 and <= MebibytesMax << 20
            ? bytes
            : throw new SettingException($"--rate takes 1 to {MebibytesMax} MiB per second, such as 50, 50M or 1G/s");
    }

    private static (string Name, string? Address) NameAndAddress(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        var name = equals < 0 ? text : text[..equals];
        if (!SettingParsers.NodeId(name, out _)) throw new SettingException($"'{name}' is not a valid node name");
        if (equals < 0) return (name, null);
        return SettingParsers.HostPort(text[(equals + 1)..], out var address)
            ? (name, $"{address}")
            : throw new SettingException($"'{text[(equals + 1)..]}' is not a valid address:port or name:port");
    }
}
