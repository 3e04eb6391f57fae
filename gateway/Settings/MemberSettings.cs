using System.CommandLine;
using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>The settings of a gateway that can be one of several: its name, its address, and how it creates volumes.</summary>
internal sealed class MemberSettings
{
    private readonly Setting<string?> _id = new(
        "id NAME", "the gateway's name in the cluster; required with etcd", "a name of letters, digits, '.', '_' and '-'", null,
        SettingParsers.NodeId);

    private readonly Setting<int> _replicas = new(
        "replicas COUNT", "with etcd: how many of the registered nodes a new volume uses", "an odd number from 1 to 7", 3,
        SettingParsers.NodeCount);

    private readonly Setting<string?> _advertise = new(
        "advertise HOST[:PORT]", "where clients reach the gateway; without a port, that of --nfs-port",
        "an address or name, with an optional :port", null, SettingParsers.HostAndMaybePort,
        "--listen, or an address of this machine if that is 0.0.0.0 or ::");

    public IEnumerable<Option> Options => [_id.Option, _replicas.Option, _advertise.Option];

    /// <summary>Returns the options with the values of these settings.</summary>
    public GatewayOptions Read(GatewayOptions options, ParseResult parse, SettingSources sources) => options with
    {
        Id = _id.Read(parse, sources),
        Replicas = _replicas.Read(parse, sources),
        Advertise = _advertise.Read(parse, sources) is { } text && HostPort.TryParse(text, options.NfsPort, out var place) ? place : null,
    };
}
