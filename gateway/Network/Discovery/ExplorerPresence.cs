using System.Security.Cryptography;
using System.Threading.Channels;
using Gateway.Network.Sockets;
using Gateway.Protocol.WsDiscovery;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>Shows the gateway in the Network of Explorer: WS-Discovery on each link, and the port for its metadata.</summary>
/// <remarks>One caller at a time.</remarks>
internal sealed class ExplorerPresence(ChannelWriter<Arrival?> inbox, TimeProvider time, ILoggerFactory loggers)
{
    private const string Workgroup = "WORKGROUP";

    private readonly Random _random = new(RandomNumberGenerator.GetInt32(int.MaxValue));
    private (MetadataEndpoint Endpoint, Offer Offer)? _shown;
    private volatile IReadOnlyList<Link> _links = [];
    private uint _instance;

    public MulticastPorts<WsdResponder> Ports { get; } = new(MulticastGroup.WsDiscovery, inbox, loggers.CreateLogger<Announcer>());

    /// <summary>Says goodbye if the offer has another name, domain or address than the one that is shown.</summary>
    public Task WithdrawOtherThanAsync(Offer offer) =>
        _shown?.Offer is { } shown && (shown.Name != offer.Name || shown.Domain != offer.Domain || !shown.Listen.Equals(offer.Listen))
            ? WithdrawAsync()
            : Task.CompletedTask;

    /// <exception cref="StartException">No port can be opened for the metadata.</exception>
    public async Task ShowAsync(Offer offer, IReadOnlyList<Link> links, TimeSpan now)
    {
        _links = [.. links.Where(link => link.HttpAddress is not null)];

        // Explorer knows no other port of SMB.
        if (_links.Count == 0 || offer.SmbPort != PortUse.Smb.UsualPort)
        {
            await WithdrawAsync();
            return;
        }

        _shown ??= (await ListenAsync(offer), offer);
        var endpoint = _shown.Value.Endpoint;
        await Ports.FollowAsync(
            _links,
            (responder, link) =>
            {
                responder.Link = link;
                return responder.Metadata == endpoint.UrlAt(link.HttpAddress!);
            },
            link => new WsdResponder(endpoint.Device, link, endpoint.UrlAt(link.HttpAddress!), _random, now));
    }

    public async Task WithdrawAsync()
    {
        await Ports.CloseAsync();
        if (_shown is not { } shown) return;

        _shown = null;
        await shown.Endpoint.DisposeAsync();
    }

    // The time makes the instance greater than that of any gateway before.
    private Task<MetadataEndpoint> ListenAsync(Offer offer)
    {
        _instance = Math.Max(_instance + 1, (uint)time.GetUtcNow().ToUnixTimeSeconds());
        var computer = new WsdComputer(offer.Id, offer.Name.ToUpperInvariant(), Workgroup, _instance) { Domain = offer.Domain };
        var device = new WsdDevice(computer);
        return MetadataEndpoint.ListenAsync(offer.Listen, device, client => _links.Any(link => link.IsNeighbour(client)), loggers);
    }
}
