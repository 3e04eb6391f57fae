using System.Xml;
using System.Xml.Linq;
using static Gateway.Protocol.WsDiscovery.WsdNamespaces;

namespace Gateway.Protocol.WsDiscovery;

public enum WsdAction
{
    /// <summary>A search that a computer matches (WS-Discovery 5.1).</summary>
    Probe,

    /// <summary>A request for the addresses of one device (WS-Discovery 6.1).</summary>
    Resolve,

    /// <summary>A device leaves (WS-Discovery 4.2).</summary>
    Bye,

    /// <summary>A request for the metadata, over HTTP.</summary>
    Get,
}

/// <summary>A message that concerns a computer which announces itself.</summary>
/// <param name="Device">The device that a Resolve or a Bye names; otherwise null.</param>
public sealed record WsdRequest(WsdAction Action, string MessageId, Guid? Device = null)
{
    /// <summary>Requests have about 700 bytes.</summary>
    public const int BytesMax = 8 << 10;

    /// <summary>A reply repeats the id.</summary>
    public const int MessageIdLettersMax = 256;

    private const string UuidPrefix = "urn:uuid:";

    /// <summary>Null for any other message, and for one that is malformed, too long or has a DTD.</summary>
    public static WsdRequest? Read(ReadOnlySpan<byte> bytes)
    {
        if (ReadEnvelope(bytes) is not { } envelope || envelope.Element(Soap + "Body") is not { } body) return null;

        var header = envelope.Element(Soap + "Header");
        if (TextOf(header, "MessageID") is not { Length: > 0 and <= MessageIdLettersMax } id) return null;

        var action = TextOf(header, "Action");
        if (action == $"{Transfer}/Get") return new WsdRequest(WsdAction.Get, id);
        if (action == $"{Discovery}/Resolve") return About(WsdAction.Resolve, id, body.Element(Discovery + "Resolve"));
        if (action == $"{Discovery}/Bye") return About(WsdAction.Bye, id, body.Element(Discovery + "Bye"));
        return action == $"{Discovery}/Probe" && FindsComputers(body.Element(Discovery + "Probe")) ? new(WsdAction.Probe, id) : null;
    }

    private static XElement? ReadEnvelope(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > BytesMax) return null;

        try
        {
            using var stream = new MemoryStream(bytes.ToArray());
            using var reader = XmlReader.Create(stream, new XmlReaderSettings { DtdProcessing = DtdProcessing.Prohibit });
            return XElement.Load(reader) is var root && root.Name == Soap + "Envelope" ? root : null;
        }
        catch (Exception error) when (error is XmlException or ArgumentException)
        {
            return null;
        }
    }

    private static WsdRequest? About(WsdAction action, string id, XElement? request) =>
        TextOf(request?.Element(Addressing + "EndpointReference"), "Address") is { } address
        && address.StartsWith(UuidPrefix, StringComparison.OrdinalIgnoreCase)
        && Guid.TryParseExact(address.AsSpan(UuidPrefix.Length), "D", out var device)
            ? new WsdRequest(action, id, device)
            : null;

    // A device matches if it has all the types and scopes of the probe. A computer has no scopes.
    private static bool FindsComputers(XElement? probe) =>
        probe is not null
        && string.IsNullOrWhiteSpace(probe.Element(Discovery + "Scopes")?.Value)
        && probe.Elements(Discovery + "Types").All(types =>
            types.Value.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).All(type => IsTypeOfComputers(types, type)));

    private static bool IsTypeOfComputers(XElement scope, string type)
    {
        var (space, name) = type.Split(':') switch
        {
            [var alone] => (scope.GetDefaultNamespace(), alone),
            [{ Length: > 0 } prefix, var local] => (scope.GetNamespaceOfPrefix(prefix), local),
            _ => (null, ""),
        };
        return (space == Devices && name == "Device") || (space == Publication && name == "Computer");
    }

    private static string? TextOf(XElement? parent, string name) => parent?.Element(Addressing + name)?.Value.Trim();
}
