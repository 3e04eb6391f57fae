using System.Buffers.Binary;
using System.Text;
using Gateway.Replication.Journal;

namespace Gateway.Replication.Owner.Epochs;

/// <summary>
/// Payload of the last entry of an owner that gives up in good order:
/// <code>owner (8) | keeps verifier (1) | write verifier (8) | successor, UTF-8 (0 to 64)</code>
/// </summary>
/// <param name="OwnerId">The owner of the epoch that ends.</param>
/// <param name="WriteVerifier">
/// The verifier that the next owner continues to use, because all writes that were acknowledged as buffered were flushed. Null
/// if it was not.
/// </param>
/// <param name="Successor">The gateway that is to own the volume next; empty for any.</param>
internal sealed record HandoverRecord(ulong OwnerId, ulong? WriteVerifier, string Successor)
{
    private const int HeadBytes = 17;

    public byte[] ToPayload()
    {
        var payload = new byte[HeadBytes + Encoding.UTF8.GetByteCount(Successor)];
        BinaryPrimitives.WriteUInt64LittleEndian(payload, OwnerId);
        payload[8] = WriteVerifier is null ? (byte)0 : (byte)1;
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(9), WriteVerifier ?? 0);
        Encoding.UTF8.GetBytes(Successor, payload.AsSpan(HeadBytes));
        return payload;
    }

    /// <summary>Null for entries of other types, and for entries of an earlier version that contain only the owner.</summary>
    public static HandoverRecord? Read(JournalEntry? entry)
    {
        if (entry is not { Type: JournalEntryType.Handover } || entry.Payload.Length < HeadBytes) return null;

        var payload = entry.Payload.Span;
        var verifier = BinaryPrimitives.ReadUInt64LittleEndian(payload[9..]);
        return new HandoverRecord(
            BinaryPrimitives.ReadUInt64LittleEndian(payload),
            payload[8] == 1 ? verifier : null,
            Encoding.UTF8.GetString(payload[HeadBytes..]));
    }
}
