using System.Buffers.Binary;
using Gateway.Replication.Checksums;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

// The manifest is the payload of the Checkpoint entry, and the value of its system row:
//
//   version (1) | position: index, epoch, chain (24) | rows (8) | set hash (8) | journal bytes (8) | bytes (8)
//   | slice count (4) | slices (24 each) [| open run (4) | slice count (4) | slices (24 each)] | CRC-32C of all before (4)
//
// Version 2 has the old values of the run that was being written. Version 1 is written while the volume has no history.
public sealed partial record Checkpoint
{
    private const byte Version = 1;
    private const byte VersionWithRun = 2;
    private const int RunHeadBytes = 8;
    private const int HeadBytes = 1 + 24 + 8 + 8 + 8 + 8 + 4;
    private const int CrcBytes = 4;

    /// <summary>The manifest has to fit into one row: about 170 GiB of rows.</summary>
    internal const int SlicesMax = (RowLimits.ValueBytesMax - HeadBytes - CrcBytes - RunHeadBytes) / SliceRef.Bytes - RunSlicesMax;

    /// <summary>A run has 4 MiB, and what changed in its last second.</summary>
    internal const int RunSlicesMax = 256;

    public byte[] ToPayload()
    {
        var runBytes = OpenRun is { } run ? RunHeadBytes + run.Slices.Count * SliceRef.Bytes : 0;
        var payload = new byte[HeadBytes + Slices.Count * SliceRef.Bytes + runBytes + CrcBytes];
        payload[0] = OpenRun is null ? Version : VersionWithRun;
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(1), Position.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(9), Position.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(17), Position.Chain);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(25), Count);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(33), SetHash);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(41), JournalBytes);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(49), Bytes);
        var at = Write(Slices, payload, HeadBytes - sizeof(int));
        if (OpenRun is { } open)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(payload.AsSpan(at), open.Number);
            at = Write(open.Slices, payload, at + sizeof(uint));
        }

        BinaryPrimitives.WriteUInt32LittleEndian(payload.AsSpan(at), Crc32C.Compute(payload.AsSpan(0, at)));
        return payload;
    }

    /// <summary>Null when the bytes are not an intact manifest of a known version.</summary>
    public static Checkpoint? Read(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < HeadBytes + CrcBytes || payload[0] is not (Version or VersionWithRun)) return null;
        var body = payload[..^CrcBytes];
        if (BinaryPrimitives.ReadUInt32LittleEndian(payload[body.Length..]) != Crc32C.Compute(body)) return null;

        var rest = body[(HeadBytes - sizeof(int))..];
        if (!TryRead(ref rest, out var slices)) return null;
        SlicedRun? run = null;
        if (payload[0] == VersionWithRun)
        {
            if (rest.Length < RunHeadBytes) return null;
            var number = BinaryPrimitives.ReadUInt32LittleEndian(rest);
            rest = rest[sizeof(uint)..];
            if (!TryRead(ref rest, out var old)) return null;
            run = new SlicedRun(number, old);
        }

        if (!rest.IsEmpty) return null;
        return new Checkpoint(
            new AppliedPosition(
                BinaryPrimitives.ReadUInt64LittleEndian(payload[1..]),
                BinaryPrimitives.ReadUInt64LittleEndian(payload[9..]),
                BinaryPrimitives.ReadUInt64LittleEndian(payload[17..])),
            BinaryPrimitives.ReadInt64LittleEndian(payload[25..]),
            BinaryPrimitives.ReadUInt64LittleEndian(payload[33..]),
            BinaryPrimitives.ReadInt64LittleEndian(payload[41..]),
            BinaryPrimitives.ReadInt64LittleEndian(payload[49..]),
            slices)
        {
            OpenRun = run,
        };
    }

    /// <summary>The manifests kept as rows, oldest first.</summary>
    public static List<Checkpoint> ReadAll(IRowReader rows)
    {
        var manifests = new List<Checkpoint>();
        using var cursor = rows.OpenCursor();
        for (var found = cursor.Seek(SystemRows.CheckpointPrefix); found; found = cursor.MoveNext())
        {
            if (!cursor.Key.StartsWith(SystemRows.CheckpointPrefix)) break;
            var manifest = Read(cursor.Value);
            Invariant.Holds(manifest is not null, "A checkpoint row holds an intact manifest.");
            manifests.Add(manifest);
        }

        return manifests;
    }

    // A count and the slices. Returns where they end.
    private static int Write(IReadOnlyList<SliceRef> slices, byte[] payload, int at)
    {
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(at), slices.Count);
        at += sizeof(int);
        for (var i = 0; i < slices.Count; i++) slices[i].Write(payload.AsSpan(at + i * SliceRef.Bytes));
        return at + slices.Count * SliceRef.Bytes;
    }

    private static bool TryRead(ref ReadOnlySpan<byte> rest, out SliceRef[] slices)
    {
        var count = BinaryPrimitives.ReadInt32LittleEndian(rest);
        rest = rest[sizeof(int)..];
        slices = [];
        if (count < 0 || count > rest.Length / SliceRef.Bytes) return false;
        slices = new SliceRef[count];
        for (var i = 0; i < count; i++) slices[i] = SliceRef.Read(rest[(i * SliceRef.Bytes)..]);
        rest = rest[(count * SliceRef.Bytes)..];
        return true;
    }
}
