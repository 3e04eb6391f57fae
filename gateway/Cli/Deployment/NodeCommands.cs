using System.CommandLine;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cli.Calls;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>node</c> that change the members of a volume while it is served.</summary>
internal sealed class NodeCommands(Verbs verbs)
{
    private const long MebibytesMax = 1 << 20;

    private readonly Option<bool> _witness = new("--witness") { Description = "the node votes but stores no content" };
    private readonly Option<string> _rate = new("--rate") { Description = "copy rate limit in MiB/s, or with a unit", HelpName = "MIB" };
    private readonly Option<bool> _wait = new("--wait") { Description = "wait until the change is complete" };
    private readonly Option<string> _for =
        Verbs.Option<string>("--for", "space, which spreads the volume, or copy: one more", "PURPOSE")
            .AcceptOnlyFromAmong("space", "room", "copy");
    private readonly Option<string> _location = Verbs.Option<string>("--location", "HOST, RACK/HOST or ZONE/RACK/HOST", "PLACE");
    private readonly Option<double?> _weight = Verbs.Option<double?>("--weight", "multiplies its share of new content", "FACTOR");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");
    private readonly Argument<string> _name = Verbs.Argument("NODE", "the node's name");
    private readonly Argument<string> _joins = new("NODE") { Description = "name of the node that joins, or NAME=HOST:PORT" };
    private readonly Argument<string> _leaves = new("OLD") { Description = "name of the node that leaves" };

    /// <summary>Adds the commands below the command that starts a node.</summary>
    public Command Under(Command node)
    {
        node.Subcommands.Add(Command("add", "Add a node to a volume", [_joins], [_witness, _for, _location, _weight, _yes]));
        node.Subcommands.Add(new NodeReports(verbs).List());
        node.Subcommands.Add(new NodeReports(verbs).Show());
        node.Subcommands.Add(Command("replace", "Replace a node of a volume with another one", [_leaves, _joins], [_witness]));
        node.Subcommands.Add(Command("remove", "Drain a node and remove it from a volume", [_leaves], []));
        node.Subcommands.Add(Leave("drain", "Move content and vote off a node of a spread volume", name => new() { Drains = name }));
        node.Subcommands.Add(Leave("lost", "Rebuild the content of a node that will not return", name => new() { Lost = name }));
        node.Subcommands.Add(Command("cancel", "Cancel the membership change in progress", [], []));
        return node;
    }

    private Command Command(string verb, string description, Argument<string>[] arguments, Option[] options) =>
        verbs.Make(verb, description, [.. arguments, .. options, verbs.Volume, _rate, _wait, verbs.Json], run =>
        {
            var (name, address) = arguments.Contains(_joins) ? NameAndAddress(run.Get(_joins)) : ("", null);
            if (options.Contains(_for) && (run.Get(_for) ?? run.Get(_location) ?? (object?)run.Get(_weight)) is not null)
                return AddAsync(run, name, address);

            var leaves = arguments.Contains(_leaves) ? run.Get(_leaves) : "";
            var change = new MemberChange(name, address, run.Get(_witness), leaves, Cancels: arguments.Length == 0, RateOf(run));
            return MembershipChange.AskAsync(run, change, run.Get(_wait));
        });

    private Command Leave(string verb, string description, Func<string, LayoutChange> change) =>
        verbs.Make(verb, description, [_name, verbs.Volume, _rate, _wait, verbs.Json], run => LayoutCommands.ChangeAsync(
            run, run.Volume, change(run.Get(_name)) with { BytesPerSecond = RateOf(run) }, isConfirmed: true, run.Get(_wait)));

    private async Task AddAsync(Invocation run, string name, string? address)
    {
        if (run.Get(_for) != "copy" && !run.Get(_witness))
        {
            var change = new LayoutChange
            {
                Joins = name,
                Address = address,
                Location = run.Get(_location),
                Weight = run.Get(_weight),
                BytesPerSecond = RateOf(run),
            };
            await LayoutCommands.ChangeAsync(run, run.Volume, change, run.Get(_yes), run.Get(_wait));
            return;
        }

        if (run.Get(_witness) || run.Get(_location) is not null || run.Get(_weight) is not null)
            throw new SettingException("--witness and --for copy go with neither each other, --for space, --location nor --weight");
        if ((await run.AskAsync<VolumeReport>($"GET volumes/{run.Volume}")).Layout is not null)
            throw new SettingException($"volume {run.Volume} is spread: add the node for space, then raise its copies with volume set");

        await MembershipChange.AskAsync(run, new MemberChange(name, address, BytesPerSecond: RateOf(run)), run.Get(_wait));
    }

    private long? RateOf(Invocation run) => run.Get(_rate) is { } text ? BytesPerSecondOf(text) : null;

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
