using System.Net;
using Gateway.Network.Addresses;
using Gateway.Network.Discovery;

namespace Gateway.Tests.Network.Discovery;

/// <summary>A link without sockets, on which this machine is 10.0.0.5, and a clock that the test moves.</summary>
internal sealed class PlayedLink
{
    public static Offer Offer { get; } = new(Guid.Parse("11111111-2222-4333-8444-555555555555"), "nas", IPAddress.Any) { SmbPort = 445 };

    public TimeSpan Now { get; private set; }

    public static Link At(params string[] addresses) =>
        Link.Choose(Offer, [("eth0", 2)], [.. addresses.Select(address => new HostAddress(IPAddress.Parse(address), 24, "eth0"))]).Single();

    /// <summary>Returns what the responder sends in that time.</summary>
    public List<(TimeSpan At, Datagram Datagram)> Run(IResponder responder, double seconds)
    {
        var (end, sent) = (Now + TimeSpan.FromSeconds(seconds), new List<(TimeSpan, Datagram)>());
        while (responder.Due <= end)
        {
            if (responder.Due > Now) Now = responder.Due;
            sent.AddRange(responder.TakeDue(Now).Select(datagram => (Now, datagram)));
        }

        Now = end;
        return sent;
    }
}
