using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Restores;

/// <summary>Reads the content of inodes as extents, and compares it. No slice is read.</summary>
internal static class HistoryContent
{
    private const int ExtentsMax = 500;
    private const int InlineBytesMax = 512 << 10;

    private static readonly EqualityComparer<(Extent Extent, byte[]? Inline)> SameBytes =
        EqualityComparer<(Extent Extent, byte[]? Inline)>.Create((one, two) =>
            one.Extent with { Stamp = 0 } == two.Extent with { Stamp = 0 } && one.Inline.AsSpan().SequenceEqual(two.Inline));

    public delegate bool SameContent(ulong source, in Inode then, ulong number, in Inode now);

    /// <summary>The extents of a file, in parts that are small enough for one mutation.</summary>
    public static IEnumerable<List<(Extent Extent, byte[]? Inline)>> Read(IRowReader rows, ulong number, long size)
    {
        for (long? from = 0; from is not null;)
        {
            if (ReadPart(rows, number, size, ref from) is { Count: > 0 } part) yield return part;
        }
    }

    /// <summary>True if two inodes have the same type, content and streams. Equal bytes in other slices count as different.</summary>
    /// <param name="isSame">True for two files, by their numbers and inodes, whose extents need no comparison.</param>
    public static bool AreEqual(
        IRowReader past, ulong source, InodeVersion then, IRowReader present, ulong number, InodeVersion now, SameContent isSame)
    {
        var (one, two) = (then.Inode, now.Inode);
        return one.Type == two.Type && AreStreamsEqual(past, source, one, present, number, two, isSame) && one.Type switch
        {
            InodeType.File => AreBytesEqual(past, source, one, present, number, two, isSame),
            InodeType.SymbolicLink => then.RowOf(RowKeys.TargetPrefix).SequenceEqual(now.RowOf(RowKeys.TargetPrefix)),
            InodeType.BlockDevice or InodeType.CharacterDevice => one.Device == two.Device,
            _ => true,
        };
    }

    public static List<StreamLink> StreamsOf(IRowReader rows, ulong number, in Inode inode) =>
        (inode.Flags & InodeFlags.HasStreams) == 0 ? [] : StreamRows.List(rows, number);

    private static bool AreStreamsEqual(
        IRowReader past, ulong source, in Inode then, IRowReader present, ulong number, in Inode now, SameContent isSame)
    {
        var (ones, twos) = (StreamsOf(past, source, then), StreamsOf(present, number, now));
        return ones.Count == twos.Count && ones.Zip(twos).All(pair =>
            pair.First.Name.AsSpan().SequenceEqual(pair.Second.Name)
            && InodeRows.TryGet(past, pair.First.Inode, out var one) && InodeRows.TryGet(present, pair.Second.Inode, out var two)
            && AreBytesEqual(past, pair.First.Inode, one, present, pair.Second.Inode, two, isSame));
    }

    private static bool AreBytesEqual(
        IRowReader past, ulong source, in Inode then, IRowReader present, ulong number, in Inode now, SameContent isSame)
    {
        if (then.Size != now.Size) return false;
        if (isSame(source, then, number, now)) return true;

        var ones = Read(past, source, then.Size).SelectMany(part => part);
        return ones.SequenceEqual(Read(present, number, now.Size).SelectMany(part => part), SameBytes);
    }

    private static List<(Extent Extent, byte[]? Inline)> ReadPart(IRowReader rows, ulong number, long size, ref long? from)
    {
        var found = new List<(Extent Extent, byte[]? Inline)>();
        var bytes = 0;
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(RowKeys.Extent(key, number, from!.Value + 1));
        for (from = null; more && RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, number); more = cursor.MoveNext())
        {
            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);

            // Extents beyond the size were being truncated.
            if (extent.Start >= size) break;
            if (found.Count == ExtentsMax || bytes > InlineBytesMax)
            {
                from = extent.Start;
                break;
            }

            var kept = (int)(Math.Min(extent.End, size) - extent.Start);
            var inline = extent.IsInline ? cursor.Value.Slice(Extent.InlineHeadBytes, kept).ToArray() : null;
            found.Add((extent with { End = extent.Start + kept, Length = kept }, inline));
            bytes += inline?.Length ?? 0;
        }

        return found;
    }
}
