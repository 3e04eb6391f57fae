using System.Text;
using System.Xml.Linq;
using Gateway.Protocol.WsDiscovery;

namespace Gateway.Protocol.Tests.WsDiscovery;

[TestFixture]
internal sealed class WsdMessageTests
{
    private const string Discovery = "http://schemas.xmlsoap.org/ws/2005/04/discovery";
    private const string Devices = "http://schemas.xmlsoap.org/ws/2006/02/devprof";
    private const string Id = "11111111-2222-4333-8444-555555555555";

    private static readonly WsdComputer Computer = new(Guid.Parse(Id), "NAS", "WORKGROUP", 77);
    private static readonly WsdStamp Stamp = new(Guid.Empty, 3);

    [TestCase("<d:Types>p:Device</d:Types>", true)]
    [TestCase("<d:Types xmlns:x='http://schemas.microsoft.com/windows/pub/2005/07'>\n x:Computer\tp:Device </d:Types>", true)]
    [TestCase($"<d:Types xmlns='{Devices}'>Device</d:Types><d:Scopes/>", true)]
    [TestCase("", true)]
    [TestCase("<d:Types>p:Device p:Printer</d:Types>", false)]
    [TestCase("<d:Types>d:Device</d:Types>", false)]
    [TestCase("<d:Types>unknown:Device</d:Types>", false)]
    [TestCase("<d:Types>:Device</d:Types>", false)]
    [TestCase("<d:Types>p:a:Device</d:Types>", false)]
    [TestCase("<d:Scopes>ldap:///ou=floor1</d:Scopes>", false)]
    public void A_probe_counts_if_a_computer_has_all_that_it_asks_for(string content, bool matches) =>
        Assert.That(Read(Request("Probe", content)), Is.EqualTo(matches ? new WsdRequest(WsdAction.Probe, "urn:a") : null));

    [TestCase($" URN:UUID:{Id} ", true)]
    [TestCase("urn:uuid:1", false)]
    [TestCase("http://printer/", false)]
    public void A_resolve_names_its_device(string address, bool isValid) => Assert.That(
        Read(Request("Resolve", $"<a:EndpointReference><a:Address>{address}</a:Address></a:EndpointReference>")),
        Is.EqualTo(isValid ? new WsdRequest(WsdAction.Resolve, "urn:a", Computer.Id) : null));

    [Test]
    public void Bad_input_is_refused()
    {
        var probe = Request("Probe", "");
        string[] bad =
        [
            "<!DOCTYPE e [<!ENTITY a 'b'>]>" + probe, "<?xml version='1.0' encoding='nonsense'?>" + probe, "<a/>", "\0", Request("Hello", ""),
            Request("Probe", "", id: ""), Request("Probe", "", id: new string('a', 257)), Request("Probe", new string(' ', WsdRequest.BytesMax)),
            Request("Resolve", ""), .. Enumerable.Range(0, probe.Length).Select(length => probe[..length]),
        ];
        Assert.That(bad.Where(text => Read(text) is not null), Is.Empty);
        Assert.That(WsdRequest.Read([0x3C, 0xFF, 0xFE, 0x3E]), Is.Null);
    }

    [Test]
    public void The_deepest_request_is_read() =>
        Assert.That(Read(Request("Probe", $"<d:Types>{string.Concat(Enumerable.Repeat("<a>", 1000))}{string.Concat(Enumerable.Repeat("</a>", 1000))}</d:Types>")), Is.Not.Null);

    [Test]
    public void A_match_repeats_the_id_of_its_request_as_text()
    {
        var match = Parse(Computer.Match(Stamp, new WsdRequest(WsdAction.Probe, "</a>&"), "http://10.0.0.5:5357/x"));
        Assert.That(
            ((string[])["Action", "RelatesTo", "Address", "Types", "XAddrs", "MetadataVersion"]).Select(name => Find(match, name).Value),
            Is.EqualTo([$"{Discovery}/ProbeMatches", "</a>&", $"urn:uuid:{Id}", "wsdp:Device pub:Computer", "http://10.0.0.5:5357/x", "77"]));
        Assert.That(Find(match, "AppSequence").Attributes().Select(attribute => $"{attribute}"), Is.EqualTo(["InstanceId=\"77\"", "MessageNumber=\"3\""]));
    }

    [Test]
    public void The_metadata_name_a_computer_in_a_domain() => Assert.That(
        Find(Parse((Computer with { Domain = "CORP" }).Metadata(Guid.Empty, new WsdRequest(WsdAction.Get, "urn:a"))), "Computer").Value, Is.EqualTo("NAS/Domain:CORP"));

    [Test]
    public void The_metadata_name_a_computer_in_a_workgroup()
    {
        var metadata = Parse(Computer.Metadata(Guid.Empty, new WsdRequest(WsdAction.Get, "urn:a")));
        Assert.That((Find(metadata, "Computer").Value, Find(metadata, "DeviceCategory").Value), Is.EqualTo(("NAS/Workgroup:WORKGROUP", "Computers")));
    }

    [Test]
    public void A_bye_names_its_device() => Assert.That(WsdRequest.Read(Computer.Bye(Stamp)), Is.EqualTo(new WsdRequest(WsdAction.Bye, $"urn:uuid:{Guid.Empty}", Computer.Id)));

    private static string Request(string action, string content, string id = "urn:a") =>
        $"<s:Envelope xmlns:s='http://www.w3.org/2003/05/soap-envelope' xmlns:a='http://schemas.xmlsoap.org/ws/2004/08/addressing' xmlns:d='{Discovery}' xmlns:p='{Devices}'>"
        + $"<s:Header><a:Action>{Discovery}/{action}</a:Action><a:MessageID>{id}</a:MessageID></s:Header><s:Body><d:{action}>{content}</d:{action}></s:Body></s:Envelope>";

    private static WsdRequest? Read(string text) => WsdRequest.Read(Encoding.UTF8.GetBytes(text));

    private static XElement Parse(byte[] bytes) => XElement.Parse(Encoding.UTF8.GetString(bytes));

    private static XElement Find(XElement message, string name) => message.Descendants().Single(element => element.Name.LocalName == name);
}
