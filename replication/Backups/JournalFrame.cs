using System.Buffers;
using System.Buffers.Binary;
using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;

namespace Gateway.Replication.Backups;

/// <summary>Entries in a frame, each as <c>index (8) | epoch (8) | chain (8) | type (1) | length (4) | payload</c>.</summary>
internal static class JournalFrame
{
    /// <summary>A frame ends with the entry that reaches this size.</summary>
    public const int Bytes = 1 << 20;

    private const int HeadBytes = 29;

    public static void Write(JournalEntry entry, ArrayBufferWriter<byte> frame)
    {
        var head = frame.GetSpan(HeadBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(head, entry.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(head[8..], entry.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(head[16..], entry.Chain);
        head[24] = (byte)entry.Type;
        BinaryPrimitives.WriteInt32LittleEndian(head[25..], entry.Payload.Length);
        frame.Advance(HeadBytes);
        frame.Write(entry.Payload.Span);
    }

    /// <summary>Null if the bytes are something else.</summary>
    public static List<JournalEntry>? Read(ReadOnlyMemory<byte> frame)
    {
        var entries = new List<JournalEntry>();
        while (!frame.IsEmpty)
        {
            var head = frame.Span;
            if (head.Length < HeadBytes || BinaryPrimitives.ReadUInt32LittleEndian(head[25..]) > head.Length - HeadBytes) return null;
            var payload = frame.Slice(HeadBytes, BinaryPrimitives.ReadInt32LittleEndian(head[25..]));
            if (payload.Length > JournalLimits.PayloadBytesMax || !Enum.IsDefined((JournalEntryType)head[24])) return null;
            entries.Add(new JournalEntry
            {
                Index = BinaryPrimitives.ReadUInt64LittleEndian(head),
                Epoch = BinaryPrimitives.ReadUInt64LittleEndian(head[8..]),
                Chain = BinaryPrimitives.ReadUInt64LittleEndian(head[16..]),
                Type = (JournalEntryType)head[24],
                Payload = payload,
                PayloadCrc32C = Crc32C.Compute(payload.Span),
            });
            frame = frame[(HeadBytes + payload.Length)..];
        }

        return entries;
    }
}
