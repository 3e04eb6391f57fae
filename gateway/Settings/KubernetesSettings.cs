using System.CommandLine;
using System.Text.RegularExpressions;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>The settings of a gateway that clients reach through Kubernetes Services (ADR 47).</summary>
internal sealed partial class KubernetesSettings
{
    private readonly Setting<IReadOnlyList<ServiceName>> _services = new(
        "kubernetes-services VOLUME=SERVICE.NAMESPACE,…",
        "in a pod: the owner of each volume writes its address into the EndpointSlice that has the name of the Service",
        "VOLUME=SERVICE.NAMESPACE,… with distinct volumes and Services", [], TryParse);

    private readonly Setting<bool> _hostsByName = new(
        "hosts-by-name", "tell NFS clients apart by host name, for locks and retransmissions; for clients behind NAT", "true or false",
        false, SettingParsers.Flag);

    private readonly Setting<int?> _relayPort = new(
        "lock-relay-port PORT", "port on which csi node passes granted locks to the kernel of its machine", "a port from 1 to 65535", null,
        SettingParsers.OptionalPort);

    public IEnumerable<Option> Options => [_services.Option, _hostsByName.Option, _relayPort.Option];

    /// <summary>Returns the options with the values of these settings.</summary>
    /// <exception cref="SettingException">The settings contradict each other.</exception>
    public GatewayOptions Read(GatewayOptions options, ParseResult parse, SettingSources sources)
    {
        var services = _services.Read(parse, sources);
        if (services.Count > 0 && options.Listen.IsAny)
            throw new SettingException("--kubernetes-services needs --listen with the address of the pod");

        return options with
        {
            Addresses = options.Addresses with { Services = services },
            KnowsHostsByName = _hostsByName.Read(parse, sources),
            LockRelayPort = _relayPort.Read(parse, sources),

            // Every version that knows this setting supports history. Nobody browses for servers in a network of pods.
            KeepsHistory = services.Count > 0,
            MayAnnounce = services.Count == 0,
        };
    }

    internal static bool TryParse(string text, out IReadOnlyList<ServiceName> services)
    {
        var list = new List<ServiceName>();
        services = list;
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (OneService().Match(part) is not { Success: true, Groups: var groups }) return false;

            var service = new ServiceName(groups[1].Value, groups[2].Value, groups[3].Value);
            var isRepeated = list.Exists(other => other.Volume == service.Volume || other.Host == service.Host);
            if (isRepeated || VolumeName.Problem(service.Volume) is not null) return false;
            list.Add(service);
        }

        return true;
    }

    [GeneratedRegex(@"^([^=]+)=([a-z0-9-]{1,63})\.([a-z0-9-]{1,63})\z", RegexOptions.CultureInvariant)]
    private static partial Regex OneService();
}
