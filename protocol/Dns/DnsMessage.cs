namespace Gateway.Protocol.Dns;

/// <summary>A standard query or its response (RFC 1035 §4.1), as multicast DNS uses them (RFC 6762 §18).</summary>
public sealed record DnsMessage
{
    public const int HeaderBytes = 12;

    internal const ushort ResponseFlag = 0x8000;
    internal const ushort AuthoritativeFlag = 0x0400;
    internal const ushort TruncatedFlag = 0x0200;
    internal const ushort InternetClass = 1;

    /// <summary>The highest bit of a class asks for unicast in a question, and flushes caches in a record.</summary>
    internal const ushort ClassFlag = 0x8000;

    /// <summary>The two highest bits of a length mark a pointer to the rest of a name.</summary>
    internal const int PointerMark = 0xC0;

    public ushort Id { get; init; }

    public bool IsResponse { get; init; }

    /// <summary>In a multicast query: more known answers follow (RFC 6762 §7.2).</summary>
    public bool IsTruncated { get; init; }

    public IReadOnlyList<DnsQuestion> Questions { get; init; } = [];

    /// <summary>In a query: the answers that its sender knows.</summary>
    public IReadOnlyList<DnsRecord> Answers { get; init; } = [];

    /// <summary>In a query: the records that its sender wants to own. Such a query is a probe.</summary>
    public IReadOnlyList<DnsRecord> Authorities { get; init; } = [];

    public IReadOnlyList<DnsRecord> Additionals { get; init; } = [];

    public IEnumerable<DnsRecord> Records => Answers.Concat(Authorities).Concat(Additionals);

    /// <summary>Null if the message is malformed, or has an opcode or an error. Other classes than IN are left out.</summary>
    public static DnsMessage? Read(ReadOnlySpan<byte> bytes) => new DnsReader(bytes).ReadMessage();

    public byte[] ToBytes() => DnsWriter.Write(this);
}

/// <param name="WantsUnicast">The sender prefers a reply to its own address (RFC 6762 §5.4).</param>
public sealed record DnsQuestion(DnsName Name, DnsType Type, bool WantsUnicast = false)
{
    /// <summary>Its size in a message, without compression.</summary>
    public int Bytes => Name.Wire.Length + 4;

    public bool IsAnsweredBy(DnsRecord record) => (Type == DnsType.Any || Type == record.Type) && Name.Equals(record.Name);
}
