using System.CommandLine;
using System.Net;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The options of <c>recover</c> that say what to do.</summary>
internal sealed class RecoveryOptions
{
    private readonly Option<string?> _from = Verbs.Option<string?>(
        "--from", "continue with only these nodes or machines, if the others are permanently lost; NAME=ADDRESS for one that has moved",
        "NODE,…");

    private readonly Option<string?> _volume = Verbs.Option<string?>("--volume", "apply --from only to this volume", "NAME");

    private readonly Option<string?> _names = Verbs.Option<string?>(
        "--name", "names for volumes whose own are unknown or taken, by the first characters of their ids", "ID=NAME,…");

    public Option<string?> Disks { get; } = Verbs.Option<string?>(
        "--disk", "the added disks of this machine, if its data directory is lost", "PATH,…");

    public Option<bool> NewSecret { get; } = new("--new-secret")
    {
        Description = "the secret is lost: assign the data to the secret file, which is created if it is missing",
    };

    public Option<bool> DryRun { get; } = new("--dry-run") { Description = "show what would be done, and change nothing" };

    public Option<bool> Yes { get; } = new("--yes") { Description = "do not ask for confirmation" };

    public IEnumerable<Option> Options => [DryRun, _from, _volume, Disks, NewSecret, _names, Yes];

    /// <exception cref="SettingException">A value is invalid.</exception>
    public RecoveryRequest Read(ParseResult parse, SettingSources sources)
    {
        var named = Array.ConvertAll(parse.GetValue(_from)?.Split(',', StringSplitOptions.TrimEntries) ?? [], one => one.Split('=', 2));
        var from = Array.ConvertAll(named, pair => pair[0]);
        if (Array.Find(from, node => !SettingParsers.NodeId(node, out _)) is { } wrong)
            throw new SettingException($"--from: '{wrong}' is not a valid node name");
        if (parse.GetValue(_volume) is not null && from.Length == 0) throw new SettingException("--volume needs --from");

        string[] sections = [ExportsRecord.Key, SharesRecord.Key];
        return new RecoveryRequest
        {
            From = from,
            Addresses = ReadAddresses(named),
            Volume = parse.GetValue(_volume),
            Names = ReadNames(parse.GetValue(_names)),
            NewSecret = parse.GetValue(NewSecret),
            ConfiguredKeys = [.. sections.Where(section => SettingSection.Find(sources.File, section) is not null)],
        };
    }

    private static Dictionary<string, IPAddress> ReadAddresses(string[][] named)
    {
        var addresses = new Dictionary<string, IPAddress>();
        foreach (var pair in named.Where(pair => pair.Length == 2))
        {
            if (!SettingParsers.Address(pair[1], out var address) || !addresses.TryAdd(pair[0], address))
                throw new SettingException($"--from: {pair[0]} needs one IP address, without a port");
        }

        return addresses;
    }

    private static Dictionary<string, string> ReadNames(string? text)
    {
        var names = new Dictionary<string, string>();
        foreach (var pair in text?.Split(',', StringSplitOptions.TrimEntries) ?? [])
        {
            if (pair.Split('=') is not [var id, var name] || !names.TryAdd(id, name))
                throw new SettingException("--name: expected ID=NAME,ID=NAME,… with distinct ids");
            if (VolumeName.Problem(name) is { } problem) throw new SettingException($"--name: {problem}");
        }

        return names;
    }
}
