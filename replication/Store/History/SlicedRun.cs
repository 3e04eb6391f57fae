using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.History;

/// <summary>
/// The old values of one run in slices, in the order of their keys, so that a copy of the volume that lacks them can load them. A row for
/// each slice of a full run:
/// <code>
/// 00 'h' run (4) part (2)   slice reference (24)
/// </code>
/// </summary>
public sealed record SlicedRun(uint Number, IReadOnlyList<SliceRef> Slices)
{
    private const int KeyBytes = 8;

    private static ReadOnlySpan<byte> KeyPrefix => StoreKeys.SlicedRun;

    /// <summary>The full runs from a number on that are in slices.</summary>
    public static List<SlicedRun> ReadAll(IRowReader rows, uint from, uint before)
    {
        var runs = new List<SlicedRun>();
        var slices = new List<SliceRef>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(KeyOf(from, 0)); more; more = cursor.MoveNext())
        {
            if (cursor.Key.Length != KeyBytes || !cursor.Key.StartsWith(KeyPrefix)) break;
            var number = BinaryPrimitives.ReadUInt32BigEndian(cursor.Key[2..]);
            if (number >= before) break;
            if (runs.Count == 0 || runs[^1].Number != number) runs.Add(new SlicedRun(number, slices = []));
            slices.Add(SliceRef.Read(cursor.Value));
        }

        return runs;
    }

    /// <summary>Refers to the slices.</summary>
    internal void Put(MutationContext context)
    {
        for (var part = 0; part < Slices.Count; part++)
        {
            var value = new byte[SliceRef.Bytes];
            Slices[part].Write(value);
            context.Reference(Slices[part]);
            context.Put(KeyOf(Number, part), value);
        }
    }

    /// <summary>Frees the slices.</summary>
    internal void Delete(MutationContext context)
    {
        for (var part = 0; part < Slices.Count; part++)
        {
            context.Discard(Slices[part]);
            context.Delete(KeyOf(Number, part));
        }
    }

    private static byte[] KeyOf(uint run, int part)
    {
        var key = new byte[KeyBytes];
        KeyPrefix.CopyTo(key);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(2), run);
        BinaryPrimitives.WriteUInt16BigEndian(key.AsSpan(6), (ushort)part);
        return key;
    }
}
