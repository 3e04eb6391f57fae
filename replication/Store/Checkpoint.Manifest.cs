using System.Buffers.Binary;
using Gateway.Replication.Checksums;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;
using Gateway.Replication.Store.Layers;

namespace Gateway.Replication.Store;

// The manifest is the payload of the Checkpoint entry, and the value of its system row:
//
//   version (1) | position: index, epoch, chain (24) | rows (8) | set hash (8) | journal bytes (8) | bytes (8)
//   | layers [| open run (4) | slices] | CRC-32C of all before (4)
//
// Slices are a count (4) and 24 bytes for each. Without deltas, the layers are the slices of the base, and the version is 1, or 2 with the
// old values of the run that was being written. Version 3 has deltas, and the run if there is one. Its layers are:
//
//   index of the base (8) | count (1) | for each: level (1) | changes (8) | slices
public sealed partial record Checkpoint
{
    private const byte Version = 1;
    private const byte VersionWithRun = 2;
    private const byte VersionWithDeltas = 3;
    private const int CrcBytes = 4;

    /// <summary>A run has 4 MiB, and what changed in its last second.</summary>
    internal const int RunSlicesMax = 256;

    public byte[] ToPayload()
    {
        using var payload = new MemoryStream();
        using var writer = new BinaryWriter(payload);
        writer.Write(Layers.Count > 1 ? VersionWithDeltas : OpenRun is null ? Version : VersionWithRun);
        ulong[] head = [Position.Index, Position.Epoch, Position.Chain, (ulong)Count, SetHash, (ulong)JournalBytes, (ulong)Bytes];
        foreach (var field in head) writer.Write(field);
        if (Layers is [var only]) Write(only.Slices, writer);
        else WriteLayers(writer);
        if (OpenRun is { } open)
        {
            writer.Write(open.Number);
            Write(open.Slices, writer);
        }

        writer.Write(Crc32C.Compute(payload.GetBuffer().AsSpan(0, (int)payload.Length)));
        return payload.ToArray();
    }

    /// <summary>Null when the bytes are not an intact manifest of a known version.</summary>
    public static Checkpoint? Read(ReadOnlySpan<byte> payload)
    {
        if (payload.Length <= CrcBytes || payload[0] is < Version or > VersionWithDeltas) return null;
        var body = payload[..^CrcBytes];
        if (BinaryPrimitives.ReadUInt32LittleEndian(payload[body.Length..]) != Crc32C.Compute(body)) return null;
        using var reader = new BinaryReader(new MemoryStream(body.ToArray()));
        try
        {
            return Read(reader) is { Layers.Count: > 0 } manifest && BytesLeft(reader) == 0 ? manifest : null;
        }
        catch (EndOfStreamException)
        {
            return null;
        }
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

    private static long BytesLeft(BinaryReader reader) => reader.BaseStream.Length - reader.BaseStream.Position;

    private static Checkpoint Read(BinaryReader reader)
    {
        var version = reader.ReadByte();
        var position = new AppliedPosition(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64());
        var (count, hash, journalBytes, _) = (reader.ReadInt64(), reader.ReadUInt64(), reader.ReadInt64(), reader.ReadInt64());
        var hasDeltas = version == VersionWithDeltas;
        var baseIndex = hasDeltas ? reader.ReadUInt64() : position.Index;
        var layers = new CheckpointLayer[hasDeltas ? reader.ReadByte() : 1];
        for (var at = 0; at < layers.Length; at++)
        {
            var (level, changes) = hasDeltas ? (reader.ReadByte(), reader.ReadInt64()) : ((byte)0, count);
            layers[at] = new CheckpointLayer(ReadSlices(reader), changes, level);
        }

        var hasRun = version == VersionWithRun || (hasDeltas && BytesLeft(reader) > 0);
        return new Checkpoint(position, count, hash, journalBytes, layers)
        {
            BaseIndex = baseIndex,
            OpenRun = hasRun ? new SlicedRun(reader.ReadUInt32(), ReadSlices(reader)) : null,
        };
    }

    private static SliceRef[] ReadSlices(BinaryReader reader)
    {
        var count = reader.ReadUInt32();
        if (count > BytesLeft(reader) / SliceRef.Bytes) throw new EndOfStreamException();
        var (slices, bytes) = (new SliceRef[count], reader.ReadBytes((int)count * SliceRef.Bytes));
        for (var i = 0; i < slices.Length; i++) slices[i] = SliceRef.Read(bytes.AsSpan(i * SliceRef.Bytes));
        return slices;
    }

    private static void Write(IReadOnlyList<SliceRef> slices, BinaryWriter writer)
    {
        writer.Write(slices.Count);
        Span<byte> bytes = stackalloc byte[SliceRef.Bytes];
        foreach (var slice in slices)
        {
            slice.Write(bytes);
            writer.Write(bytes);
        }
    }

    private void WriteLayers(BinaryWriter writer)
    {
        writer.Write(BaseIndex);
        writer.Write((byte)Layers.Count);
        foreach (var layer in Layers)
        {
            writer.Write(layer.Level);
            writer.Write(layer.Changes);
            Write(layer.Slices, writer);
        }
    }
}
