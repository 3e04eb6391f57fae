using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;

namespace Gateway.Nfs.Exports;

/// <summary>A range of client addresses: one address, a network, or <c>*</c>. Immutable.</summary>
internal sealed class AddressRange
{
    private static readonly AddressRange Everybody = new();

    private readonly byte[] _network = [];
    private readonly int _prefixBits;
    private readonly string _text = "*";

    private AddressRange()
    {
    }

    private AddressRange(IPAddress address, int? prefixBits)
    {
        _network = address.GetAddressBytes();
        _prefixBits = prefixBits ?? _network.Length * 8;
        _text = new IPAddress(_network) + (prefixBits is null ? "" : $"/{prefixBits}");
    }

    /// <summary>
    /// This machine, and addresses that the Internet does not route: RFC 1918, 6598, 3927, 4193, 4291.
    /// </summary>
    public static IReadOnlyList<string> PrivateNetworks { get; } =
    [
        "127.0.0.0/8", "::1", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16",
        "fc00::/7", "fe80::/10",
    ];

    /// <summary>An IPv4 network larger than any that is assigned, as when a digit of /24 is lost. /0 is deliberate.</summary>
    public bool IsImplausiblyWide => _network.Length == 4 && _prefixBits is > 0 and < 8;

    public bool IsSingle => !IsEverybody && _prefixBits == _network.Length * 8;

    public bool IsLoopback =>
        !IsEverybody && IPAddress.IsLoopback(new IPAddress(_network)) && (IsSingle || (_network.Length == 4 && _prefixBits >= 8));

    private bool IsEverybody => _network.Length == 0;

    /// <summary>Host bits after the prefix are ignored, and may be set.</summary>
    /// <exception cref="ExportException">The message gives the correct form.</exception>
    public static AddressRange Parse(string text)
    {
        if (text == "*") return Everybody;

        var (address, prefixBits) = AddressText.Read(text);
        return new AddressRange(address, prefixBits);
    }

    public static bool TryParse(string text, [NotNullWhen(true)] out AddressRange? range)
    {
        try
        {
            range = Parse(text);
            return true;
        }
        catch (ExportException)
        {
            range = null;
            return false;
        }
    }

    /// <summary>
    /// For stored rules. Earlier versions accepted forms of inet_aton(3) that are now rejected. These keep their meaning, because a gateway
    /// that failed to start could not be used to change them.
    /// </summary>
    /// <inheritdoc cref="Parse"/>
    public static AddressRange ParseStored(string text)
    {
        var parts = text.Split('/', 2);
        if (TryParse(text, out var range) || !IPAddress.TryParse(parts[0], out var address)) return range ?? Parse(text);
        if (parts.Length == 1) return new AddressRange(address, null);

        var isPrefix = int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var bits);
        return isPrefix && bits <= address.GetAddressBytes().Length * 8 ? new AddressRange(address, bits) : Parse(text);
    }

    public bool Contains(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        return address.TryWriteBytes(bytes, out var length) && Contains(bytes[..length]);
    }

    /// <summary>True when every address of the other range is in this one.</summary>
    public bool Covers(AddressRange other) => _prefixBits <= other._prefixBits && Contains(other._network);

    /// <summary>The canonical form, which other programs and earlier versions can parse too.</summary>
    public override string ToString() => _text;

    private bool Contains(ReadOnlySpan<byte> bytes)
    {
        if (IsEverybody) return true;
        if (bytes.Length != _network.Length) return false;

        var whole = _prefixBits / 8;
        if (!bytes[..whole].SequenceEqual(_network.AsSpan(0, whole))) return false;

        var rest = _prefixBits % 8;
        return rest == 0 || (bytes[whole] ^ _network[whole]) >> (8 - rest) == 0;
    }
}
