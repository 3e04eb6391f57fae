using System.CommandLine;

namespace Gateway.Settings;

/// <summary>The settings of every gateway, whether alone or one of several.</summary>
internal sealed class GatewaySettings(CommonSettings common, Func<string, string?> environment)
{
    private readonly SmbSettings _smb = new();
    private readonly HttpsSettings _https = new();
    private readonly NfsTlsSettings _nfsTls = new();
    private readonly AddressSettings _addresses = new();

    private readonly Setting<MemoryPlan> _memory = new(
        "memory SIZE", "memory for caches and buffers, at least 600M; 2G is 2 GiB", "a size from 600M, such as 2G", MemoryPlan.Default,
        MemoryPlan.TryParse, "an eighth of the machine's or container's memory");

    /// <summary>The options, in the order of the help.</summary>
    private readonly Setting<bool> _majorityReads = new(
        "majority-reads", "confirm each read with a majority of nodes, not by the clock", "true or false", false, SettingParsers.Flag);

    public IEnumerable<Option> Options =>
    [
        common.Data.Option, common.Listen.Option, common.NfsPort.Option, common.HttpPort.Option, common.Portmap.Option, common.Owner.Option,
        .. _https.Options, .. _nfsTls.Options, .. _smb.Options, .. _addresses.Options, _memory.Option, common.SecretFile.Option,
        _majorityReads.Option, .. common.ProcessOptions,
    ];

    public GatewayOptions Read(ParseResult parse, SettingSources sources, IReadOnlyList<NodeEndPoint> nodes) => new()
    {
        Process = common.ReadProcess(parse, sources),
        Listen = common.Listen.Read(parse, sources),
        NfsPort = common.NfsPort.Read(parse, sources),
        HttpPort = common.HttpPort.Read(parse, sources),
        ReadsByMajority = _majorityReads.Read(parse, sources),
        Portmap = common.Portmap.IsSet(parse, sources) ? common.Portmap.Read(parse, sources) : null,
        Memory = _memory.Read(parse, sources),
        Nodes = nodes,
        MayAnnounce = true,
        Https = _https.Read(parse, sources),
        NfsTls = _nfsTls.Read(parse, sources),
        RootOwner = common.ReadOwner(parse, sources, environment),
        Smb = _smb.Read(parse, sources),
        Addresses = _addresses.Read(parse, sources, common.Listen.Read(parse, sources)),
        Exports = ExportSettings.Read(sources.File, GatewayOptions.FirstVolume),
    };

    /// <summary>The options of <c>up</c>. Without <c>--listen</c>, the choice made in the console applies.</summary>
    public GatewayOptions ReadForUp(ParseResult parse, SettingSources sources)
    {
        var options = Read(parse, sources, []);
        return common.Listen.IsSet(parse, sources)
            ? options
            : options with { Listen = NetworkChoice.Read(options.Process.DataDirectory), MayChooseNetwork = true };
    }
}
