using System.Buffers.Binary;

namespace Gateway.Protocol.Dns;

/// <summary>Reads one message. After the first mistake it reads nothing more.</summary>
internal ref struct DnsReader(ReadOnlySpan<byte> message)
{
    private const ushort OpcodeAndError = 0x780F;
    private const ushort AnyClass = 255;

    /// <summary>A name has at most 127 labels, and needs at most one pointer for each. The limit also ends a loop.</summary>
    private const int PointersMax = DnsName.BytesMax / 2;

    private readonly ReadOnlySpan<byte> _message = message;
    private int _at;
    private bool _hasFailed;

    public DnsMessage? ReadMessage()
    {
        var (id, flags) = (ReadUInt16(), ReadUInt16());
        var (questions, answers, authorities, additionals) = (ReadUInt16(), ReadUInt16(), ReadUInt16(), ReadUInt16());
        if ((flags & OpcodeAndError) != 0) return null;

        var read = new DnsMessage
        {
            Id = id,
            IsResponse = (flags & DnsMessage.ResponseFlag) != 0,
            IsTruncated = (flags & DnsMessage.TruncatedFlag) != 0,
            Questions = ReadQuestions(questions),
            Answers = ReadRecords(answers),
            Authorities = ReadRecords(authorities),
            Additionals = ReadRecords(additionals),
        };
        return _hasFailed ? null : read;
    }

    private List<DnsQuestion> ReadQuestions(int count)
    {
        List<DnsQuestion> questions = [];
        for (; count > 0 && !_hasFailed; count--)
        {
            var (name, type, kind) = (ReadName(), (DnsType)ReadUInt16(), ReadUInt16());
            if ((kind & ~DnsMessage.ClassFlag) is DnsMessage.InternetClass or AnyClass)
                questions.Add(new DnsQuestion(name, type, (kind & DnsMessage.ClassFlag) != 0));
        }

        return questions;
    }

    private List<DnsRecord> ReadRecords(int count)
    {
        List<DnsRecord> records = [];
        for (; count > 0 && !_hasFailed; count--)
        {
            var (name, type, kind) = (ReadName(), (DnsType)ReadUInt16(), ReadUInt16());
            var seconds = (uint)ReadUInt16() << 16 | ReadUInt16();
            var content = ReadContent(type, ReadUInt16());
            if ((kind & ~DnsMessage.ClassFlag) == DnsMessage.InternetClass)
                records.Add(new DnsRecord(name, type, content) { Seconds = seconds, IsUnique = (kind & DnsMessage.ClassFlag) != 0 });
        }

        return records;
    }

    private byte[] ReadContent(DnsType type, int length)
    {
        if (type is not (DnsType.Ptr or DnsType.Srv)) return Take(length).ToArray();

        var end = _at + length;
        var head = Take(type == DnsType.Srv ? DnsRecord.ServerHeadBytes : 0).ToArray();
        var target = ReadName();
        _hasFailed |= _at != end;
        return [.. head, .. target.Wire];
    }

    // RFC 1035 §4.1.4.
    private DnsName ReadName()
    {
        Span<byte> wire = stackalloc byte[DnsName.BytesMax];
        var (length, pointers, after) = (0, 0, 0);
        while (Take(1) is [not 0 and var size])
        {
            if (size >= DnsMessage.PointerMark && Take(1) is [var low])
            {
                if (pointers++ == 0) after = _at;
                var target = (size - DnsMessage.PointerMark) << 8 | low;
                _hasFailed |= target >= _at - 2 || pointers > PointersMax;
                _at = target;
                continue;
            }

            _hasFailed |= size > DnsName.LabelBytesMax || length + 1 + size >= DnsName.BytesMax;
            if (Take(size) is not { IsEmpty: false } label) break;

            wire[length] = size;
            label.CopyTo(wire[(length + 1)..]);
            length += 1 + size;
        }

        if (pointers > 0) _at = after;
        return new DnsName([.. wire[..length], 0]);
    }

    private ushort ReadUInt16() => Take(2) is { IsEmpty: false } bytes ? BinaryPrimitives.ReadUInt16BigEndian(bytes) : (ushort)0;

    private ReadOnlySpan<byte> Take(int count)
    {
        _hasFailed |= count > _message.Length - _at;
        if (_hasFailed) return [];

        _at += count;
        return _message.Slice(_at - count, count);
    }
}
