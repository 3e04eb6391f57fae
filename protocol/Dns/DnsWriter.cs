namespace Gateway.Protocol.Dns;

/// <summary>Writes one message. It compresses the names of questions and records, but not those in their content.</summary>
internal sealed class DnsWriter
{
    private const int PointerMax = 0x3FFF;

    private readonly List<byte> _bytes = [];
    private readonly Dictionary<DnsName, int> _written = [];

    public static byte[] Write(DnsMessage message)
    {
        var writer = new DnsWriter();
        writer.WriteUInt16s(
            message.Id,
            (message.IsResponse ? DnsMessage.ResponseFlag | DnsMessage.AuthoritativeFlag : 0)
            | (message.IsTruncated ? DnsMessage.TruncatedFlag : 0),
            message.Questions.Count, message.Answers.Count, message.Authorities.Count, message.Additionals.Count);
        foreach (var question in message.Questions)
        {
            writer.WriteName(question.Name);
            writer.WriteUInt16s((int)question.Type, ClassOf(question.WantsUnicast));
        }

        foreach (var record in message.Records)
        {
            writer.WriteName(record.Name);
            writer.WriteUInt16s(
                (int)record.Type, ClassOf(record.IsUnique), (int)(record.Seconds >> 16), (int)(record.Seconds & 0xFFFF),
                record.Content.Length);
            writer._bytes.AddRange(record.Content.Span);
        }

        return [.. writer._bytes];
    }

    private static int ClassOf(bool hasFlag) => DnsMessage.InternetClass | (hasFlag ? DnsMessage.ClassFlag : 0);

    private void WriteName(DnsName name)
    {
        for (var rest = name.Wire; rest[0] != 0; rest = rest[(1 + rest[0])..])
        {
            var suffix = new DnsName(rest.ToArray());
            if (_written.TryGetValue(suffix, out var at))
            {
                WriteUInt16s(DnsMessage.PointerMark << 8 | at);
                return;
            }

            if (_bytes.Count <= PointerMax) _written[suffix] = _bytes.Count;
            _bytes.AddRange(rest[..(1 + rest[0])]);
        }

        _bytes.Add(0);
    }

    private void WriteUInt16s(params ReadOnlySpan<int> values)
    {
        foreach (var value in values) _bytes.AddRange((byte)(value >> 8), (byte)(value & 0xFF));
    }
}
