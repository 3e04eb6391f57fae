using System.Text;
using System.Xml.Linq;
using static Gateway.Protocol.WsDiscovery.WsdNamespaces;

namespace Gateway.Protocol.WsDiscovery;

/// <summary>What tells one message from all others of its sender (WS-Discovery, Appendix I).</summary>
/// <param name="Number">Grows with each message of an instance.</param>
public readonly record struct WsdStamp(Guid MessageId, uint Number);

/// <summary>A device that Explorer shows as a computer (MS-PBSD 2.2), and its messages.</summary>
/// <param name="Id">The same at every address, and after a restart.</param>
/// <param name="Name">In the style of NetBIOS.</param>
/// <param name="Instance">Greater after each restart and each change of the name. It is also the version of the metadata.</param>
public sealed record WsdComputer(Guid Id, string Name, string Workgroup, uint Instance)
{
    private const string Product = "Nasgate";
    private const string Everyone = "urn:schemas-xmlsoap-org:ws:2005:04:discovery";

    /// <summary>The NetBIOS name of the domain that it has joined, which replaces the workgroup. Null for none.</summary>
    public string? Domain { get; init; }

    private static string Asker => $"{Addressing}/role/anonymous";

    private string Urn => $"urn:uuid:{Id}";

    /// <param name="metadata">The URL at which clients get the metadata.</param>
    public byte[] Hello(WsdStamp stamp, string metadata) => Datagram(stamp, null, new XElement(Discovery + "Hello", Describe(metadata)));

    public byte[] Bye(WsdStamp stamp) => Datagram(stamp, null, new XElement(Discovery + "Bye", Reference()));

    /// <summary>The reply to a Probe or a Resolve.</summary>
    /// <inheritdoc cref="Hello" path="/param"/>
    public byte[] Match(WsdStamp stamp, WsdRequest request, string metadata)
    {
        var match = request.Action == WsdAction.Probe ? "ProbeMatch" : "ResolveMatch";
        return Datagram(stamp, request, new XElement(Discovery + $"{match}es", new XElement(Discovery + match, Describe(metadata))));
    }

    /// <summary>The reply to a Get (MS-PBSD 3.1).</summary>
    public byte[] Metadata(Guid messageId, WsdRequest request) => Envelope(
        Header($"{Transfer}/GetResponse", messageId, request),
        new XElement(
            Exchange + "Metadata",
            Section(
                "ThisDevice", new XElement(Devices + "FriendlyName", Name), new XElement(Devices + "FirmwareVersion", "1"),
                new XElement(Devices + "SerialNumber", Id)),
            Section(
                "ThisModel", new XElement(Devices + "Manufacturer", Product), new XElement(Devices + "ModelName", Product),
                new XElement(PlugAndPlay + "DeviceCategory", "Computers")),
            Section("Relationship", new XAttribute("Type", $"{Devices}/host"), Host())));

    private static XElement Section(string name, params object[] content) =>
        new(Exchange + "MetadataSection", new XAttribute("Dialect", $"{Devices}/{name}"), new XElement(Devices + name, content));

    private static XElement Header(string action, Guid messageId, WsdRequest? request) => new(
        Soap + "Header",
        new XElement(Addressing + "To", request is null ? Everyone : Asker),
        new XElement(Addressing + "Action", action),
        new XElement(Addressing + "MessageID", $"urn:uuid:{messageId}"),
        request is null ? null : new XElement(Addressing + "RelatesTo", request.MessageId));

    private static byte[] Envelope(XElement header, XElement body) => Encoding.UTF8.GetBytes(
        """<?xml version="1.0" encoding="utf-8"?>"""
        + new XElement(Soap + "Envelope", Declare(), header, new XElement(Soap + "Body", body)).ToString(SaveOptions.DisableFormatting));

    private byte[] Datagram(WsdStamp stamp, WsdRequest? request, XElement body)
    {
        var header = Header($"{Discovery}/{body.Name.LocalName}", stamp.MessageId, request);
        header.Add(new XElement(
            Discovery + "AppSequence", new XAttribute("InstanceId", Instance), new XAttribute("MessageNumber", stamp.Number)));
        return Envelope(header, body);
    }

    // The text of MS-PBSD 2.2 has a backslash before "Workgroup". Its example for a domain has a slash, which is what clients look for.
    private XElement Host() => new(
        Devices + "Host", Reference(), new XElement(Devices + "Types", "pub:Computer"), new XElement(Devices + "ServiceId", Urn),
        new XElement(Publication + "Computer", Domain is null ? $"{Name}/Workgroup:{Workgroup}" : $"{Name}/Domain:{Domain}"));

    private XElement Reference() => new(Addressing + "EndpointReference", new XElement(Addressing + "Address", Urn));

    private XElement[] Describe(string metadata) =>
    [
        Reference(), new(Discovery + "Types", "wsdp:Device pub:Computer"), new(Discovery + "XAddrs", metadata),
        new(Discovery + "MetadataVersion", Instance),
    ];
}
