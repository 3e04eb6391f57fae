using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Gateway.Protocol.Dns;

/// <summary>A resource record of the class IN (RFC 1035 §4.1.3). Records are equal if name, type and content are.</summary>
/// <param name="Content">RDATA. The names in PTR and SRV records are not compressed.</param>
public sealed record DnsRecord(DnsName Name, DnsType Type, ReadOnlyMemory<byte> Content)
{
    public const int TextBytesMax = 255;

    /// <summary>Priority, weight and port, before the target of an SRV record.</summary>
    internal const int ServerHeadBytes = 6;

    /// <summary>Type, class, TTL and RDLENGTH.</summary>
    internal const int HeadBytes = 10;

    /// <summary>The TTL. Zero withdraws the record (RFC 6762 §10.1).</summary>
    public uint Seconds { get; init; }

    /// <summary>The cache-flush bit: the sender has all records of this name and type (RFC 6762 §10.2).</summary>
    public bool IsUnique { get; init; }

    /// <summary>Its size in a message, without compression.</summary>
    public int Bytes => Name.Wire.Length + HeadBytes + Content.Length;

    /// <summary>Null unless it is a valid A or AAAA record.</summary>
    public IPAddress? Address => (Type, Content.Length) is (DnsType.A, 4) or (DnsType.Aaaa, 16) ? new IPAddress(Content.Span) : null;

    public static DnsRecord OfAddress(DnsName name, IPAddress address) =>
        new(name, address.AddressFamily == AddressFamily.InterNetwork ? DnsType.A : DnsType.Aaaa, address.GetAddressBytes());

    public static DnsRecord OfPointer(DnsName name, DnsName target) => new(name, DnsType.Ptr, target.Wire.ToArray());

    /// <summary>An SRV record with priority and weight 0 (RFC 2782).</summary>
    public static DnsRecord OfServer(DnsName name, DnsName host, int port)
    {
        byte[] content = [.. new byte[ServerHeadBytes], .. host.Wire];
        BinaryPrimitives.WriteUInt16BigEndian(content.AsSpan(4), (ushort)port);
        return new DnsRecord(name, DnsType.Srv, content);
    }

    /// <summary>A TXT record. Without texts it has one empty string (RFC 6763 §6.1).</summary>
    /// <exception cref="ArgumentException">A text has more than <see cref="TextBytesMax"/> bytes.</exception>
    public static DnsRecord OfTexts(DnsName name, IEnumerable<string> texts)
    {
        List<byte> content = [];
        foreach (var bytes in texts.DefaultIfEmpty("").Select(Encoding.UTF8.GetBytes))
        {
            if (bytes.Length > TextBytesMax) throw new ArgumentException($"A text has {bytes.Length} bytes.", nameof(texts));

            content.Add((byte)bytes.Length);
            content.AddRange(bytes);
        }

        return new DnsRecord(name, DnsType.Txt, content.ToArray());
    }

    /// <summary>An NSEC record, which says that the name has no other types than these (RFC 6762 §6.1).</summary>
    /// <param name="types">At least one, and all below 256.</param>
    public static DnsRecord OfOnlyTypes(DnsName name, IReadOnlyCollection<DnsType> types)
    {
        var bits = new byte[(int)types.Max() / 8 + 1];
        foreach (var type in types) bits[(int)type / 8] |= (byte)(0x80 >> ((int)type % 8));
        return new DnsRecord(name, DnsType.Nsec, (byte[])[.. name.Wire, 0, (byte)bits.Length, .. bits]);
    }

    /// <summary>Compares the proposals of two hosts that probe for a name at once. The greater wins (RFC 6762 §8.2.1).</summary>
    public static int CompareProposals(IEnumerable<DnsRecord> first, IEnumerable<DnsRecord> second)
    {
        var order = Comparer<DnsRecord>.Create((one, other) =>
            one.Type == other.Type ? one.Content.Span.SequenceCompareTo(other.Content.Span) : one.Type.CompareTo(other.Type));
        DnsRecord[] ones = [.. first.Order(order)], others = [.. second.Order(order)];
        return ones.AsSpan().SequenceCompareTo(others, order);
    }

    public bool Equals(DnsRecord? other) => other is not null && IsOfSet(other) && Content.Span.SequenceEqual(other.Content.Span);

    /// <summary>Whether both have the same name and type.</summary>
    public bool IsOfSet(DnsRecord other) => Type == other.Type && Name.Equals(other.Name);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.Add(Name);
        hash.Add(Type);
        hash.AddBytes(Content.Span);
        return hash.ToHashCode();
    }

    public override string ToString() => $"{Name} {Type} {Address?.ToString() ?? Convert.ToHexString(Content.Span)}";
}
