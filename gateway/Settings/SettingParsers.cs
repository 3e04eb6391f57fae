using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>A backend node, as a user specifies it.</summary>
/// <param name="Id">The node's name.</param>
/// <param name="EndPoint">Where the node is reached.</param>
/// <param name="Witness">New volumes use the node as a witness.</param>
internal readonly record struct NodeEndPoint(string Id, IPEndPoint EndPoint, bool Witness = false);

/// <summary>Parsers of setting values.</summary>
internal static partial class SettingParsers
{
    public const int NodesMax = 7;

    /// <summary>The suffix that marks a node's address as that of a witness.</summary>
    private const string WitnessMark = "/witness";

    public static bool Text(string text, out string value)
    {
        value = text;
        return text.Length > 0;
    }

    public static bool Flag(string text, out bool value) => bool.TryParse(text, out value);

    public static bool Port(string text, out int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is >= 1 and <= 65535;

    public static bool OptionalPort(string text, out int? port)
    {
        var valid = Port(text, out var number);
        port = number;
        return valid;
    }

    /// <summary>A port, or 0 for <c>none</c>.</summary>
    public static bool PortOrNone(string text, out int? port)
    {
        port = 0;
        return text.Equals("none", StringComparison.OrdinalIgnoreCase) || OptionalPort(text, out port);
    }

    /// <summary>An odd number of nodes. One node more would add a disk, but the volume would survive no more failures.</summary>
    public static bool NodeCount(string text, out int count) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count)
        && count is >= 1 and <= NodesMax && count % 2 == 1;

    public static bool Address(string text, out IPAddress address)
    {
        var valid = IPAddress.TryParse(text, out var parsed);
        address = parsed ?? IPAddress.Loopback;
        return valid && IsWhole(address, text);
    }

    /// <summary>
    /// An address and a port. Brackets are accepted around an IPv4 address too: manifests put them around the address
    /// of a pod, whatever its family.
    /// </summary>
    public static bool EndPoint(string text, out IPEndPoint? endPoint)
    {
        if (BracketedForm().Match(text) is { Success: true } found) text = found.Result("$1:$2");
        return IPEndPoint.TryParse(text, out endPoint) && endPoint.Port != 0
            && IsWhole(endPoint.Address, text[..text.LastIndexOf(':')]);
    }

    /// <summary>An address or a name, with a port.</summary>
    public static bool HostPort(string text, out HostPort? place) => Network.Sockets.HostPort.TryParse(text, out place);

    /// <summary>An address or a name, with or without a port.</summary>
    public static bool HostAndMaybePort(string text, out string? place)
    {
        place = text;
        return Network.Sockets.HostPort.TryParse(text, 1, out _);
    }

    public static bool NodeId(string text, out string? id)
    {
        id = text;
        return NodeIdForm().IsMatch(text);
    }

    /// <summary>Reads <c>id=addr:port,id=addr:port/witness,…</c>. Ids and addresses must be distinct.</summary>
    public static bool Nodes(string text, out IReadOnlyList<NodeEndPoint> nodes)
    {
        var list = new List<NodeEndPoint>();
        nodes = list;
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            var equals = part.IndexOf('=', StringComparison.Ordinal);
            var witness = part.EndsWith(WitnessMark, StringComparison.Ordinal);
            var end = part.Length - (witness ? WitnessMark.Length : 0);
            if (equals <= 0
                || equals >= end
                || !NodeId(part[..equals], out var id)
                || !EndPoint(part[(equals + 1)..end], out var endPoint)
                || list.Exists(node => node.Id == id || node.EndPoint.Equals(endPoint)))
            {
                return false;
            }

            list.Add(new NodeEndPoint(id!, endPoint!, witness));
        }

        return list.Count is >= 1 and <= NodesMax;
    }

    // The runtime reads 1.2.3 as 1.2.0.3, as inet_aton does. From a user, it is a typo.
    private static bool IsWhole(IPAddress address, string text) =>
        address.AddressFamily != AddressFamily.InterNetwork || address.ToString() == text;

    [GeneratedRegex(@"^\[([0-9.]+)\]:(.*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex BracketedForm();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._-]{0,62}\z", RegexOptions.CultureInvariant)]
    private static partial Regex NodeIdForm();
}
