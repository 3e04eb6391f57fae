using System.Net;
using System.Text;
using Gateway.Network.Discovery;
using Gateway.Protocol.WsDiscovery;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Network.Discovery;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WsdResponderTests
{
    private const string Discovery = "http://schemas.xmlsoap.org/ws/2005/04/discovery";

    private static readonly WsdDevice Device = new(new WsdComputer(PlayedLink.Offer.Id, "NAS", "WORKGROUP", 1));
    private static readonly IPEndPoint Client = IPEndPoint.Parse("10.0.0.9:50000");

    private readonly PlayedLink _link = new();
    private readonly WsdResponder _responder = new(Device, PlayedLink.At("10.0.0.5"), "http://10.0.0.5/", new Random(1), TimeSpan.Zero);

    [Test]
    public void A_repeated_probe_gets_one_reply_in_two_copies()
    {
        Assert.That(Run(5).Select(TextOf), Has.Exactly(4).Items.And.All.Contains("<wsd:Hello>"));
        for (var copy = 0; copy < 4; copy++) _responder.Receive(Request("Probe", "a"), Client, _link.Now);
        var replies = Run(5);
        Assert.That(replies.Select(reply => reply.To), Is.EqualTo([Client, Client]));
        Assert.That(replies.Select(TextOf).Distinct().Single(), Does.Contain("<wsd:ProbeMatches>"));
    }

    [Test]
    public void Strangers_and_requests_for_other_devices_get_nothing()
    {
        Run(5);
        _responder.Receive(Request("Probe", "a"), IPEndPoint.Parse("10.0.1.9:50000"), _link.Now);
        _responder.Receive(Request("Resolve", "b", Guid.Empty), Client, _link.Now);
        _responder.Receive(Request("Bye", "c", Guid.Empty), Client, _link.Now);
        Assert.That(Run(5), Is.Empty);
        _responder.Receive(Request("Resolve", "d", Device.Computer.Id), Client, _link.Now);
        Assert.That(TextOf(Run(0).Single()), Does.Contain("<wsd:ResolveMatches>"));
    }

    [TestCase("Probe", 2 * ReplyBudget.RepliesPerSecondMax)]
    [TestCase("Bye", 4)]
    public void Many_requests_get_few_replies(string action, int packets)
    {
        Run(5);
        for (var id = 0; id < 1000; id++) _responder.Receive(Request(action, $"{id}", Device.Computer.Id), Client, _link.Now);
        Assert.That(Run(60), Has.Count.EqualTo(packets));
    }

    [Test]
    public async Task The_metadata_are_for_neighbours_that_ask_properly()
    {
        var isNeighbour = true;
        await using var first = await MetadataEndpoint.ListenAsync(IPAddress.Loopback, Device, _ => isNeighbour, NullLoggerFactory.Instance, 0);
        await using var endpoint = await MetadataEndpoint.ListenAsync(
            IPAddress.Loopback, Device, _ => isNeighbour, NullLoggerFactory.Instance, new Uri(first.UrlAt(IPAddress.Loopback)).Port);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var get = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(Request("Get", "a")).Replace($"{Discovery}/Get", "http://schemas.xmlsoap.org/ws/2004/09/transfer/Get"));

        Assert.That(await PostAsync(get), Does.StartWith("200").And.Contain("NAS/Workgroup:WORKGROUP"));
        Assert.That(await PostAsync(get, "x"), Is.EqualTo("404"));
        Assert.That(await PostAsync(Request("Probe", "a")), Is.EqualTo("400"));
        isNeighbour = false;
        Assert.That(await PostAsync(get), Is.EqualTo("403"));

        async Task<string> PostAsync(byte[] body, string more = "")
        {
            using var response = await http.PostAsync(endpoint.UrlAt(IPAddress.Loopback) + more, new ByteArrayContent(body));
            return $"{(int)response.StatusCode}{await response.Content.ReadAsStringAsync()}";
        }
    }

    private static byte[] Request(string action, string id, Guid? device = null) => Encoding.UTF8.GetBytes(
        $"<s:Envelope xmlns:s='http://www.w3.org/2003/05/soap-envelope' xmlns='http://schemas.xmlsoap.org/ws/2004/08/addressing' xmlns:d='{Discovery}'>"
        + $"<s:Header><Action>{Discovery}/{action}</Action><MessageID>{id}</MessageID></s:Header>"
        + $"<s:Body><d:{action}><EndpointReference><Address>urn:uuid:{device}</Address></EndpointReference></d:{action}></s:Body></s:Envelope>");

    private static string TextOf(Datagram datagram) => Encoding.UTF8.GetString(datagram.Bytes);

    private List<Datagram> Run(double seconds) => _link.Run(_responder, seconds).ConvertAll(one => one.Datagram);
}
