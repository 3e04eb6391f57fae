using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Notices that a file is read in sequence, and announces its next slices. The kernel of a node cannot do that: what follows on its disk
/// may belong to other files.
/// </summary>
/// <remarks>Thread-safe. Files that share a slot, and readers at distant places of one file, get no read-ahead.</remarks>
internal sealed class ReadAhead(Func<SliceRef, bool> announce)
{
    private const int Slots = 61;
    private const int RunBytesMin = 1 << 20;
    private const int WindowBytesMax = 24 << 20;
    private const int ExtentsMax = 64;

    /// <summary>The requests that a client has outstanding may arrive in any order.</summary>
    private const int DisorderRequests = 8;

    /// <summary>Two random reads may be close by chance.</summary>
    private const int RunRequestsMin = 4;

    private readonly Lock _gate = new();
    private readonly Run[] _runs = new Run[Slots];

    public void Note(IRowReader rows, ulong inode, long offset, int bytes, long size)
    {
        if (size <= RunBytesMin) return;
        ref var run = ref _runs[inode % Slots];
        long from, to;
        lock (_gate)
        {
            if (run.Inode != inode || Math.Abs(offset - run.End) > (long)DisorderRequests * bytes) run = new Run { Inode = inode };
            (run.End, run.Bytes) = (Math.Max(run.End, offset + bytes), Math.Min(run.Bytes + bytes, WindowBytesMax));
            if (run.Bytes < Math.Max(RunBytesMin, RunRequestsMin * bytes)) return;
            (from, to) = (Math.Max(run.End, run.Announced), run.End + Math.Min(size - run.End, Math.Min(2 * run.Bytes, WindowBytesMax)));
        }

        if (from >= to) return;
        var announced = Announce(rows, inode, from, to);
        lock (_gate)
        {
            if (run.Inode == inode) run.Announced = announced;
        }
    }

    // Returns where to go on.
    private long Announce(IRowReader rows, ulong inode, long from, long to)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(RowKeys.Extent(key, inode, from + 1));
        for (var extents = 0; extents < ExtentsMax; extents++, more = cursor.MoveNext())
        {
            if (!more || !RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, inode)) return long.MaxValue;
            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);

            // A slice is fetched whole, which is not worth it for a small part.
            var isWorth = !extent.IsInline && extent.Start >= from && extent.Length >= extent.Slice.Length / 2;
            if (extent.Start >= to || isWorth && !announce(extent.Slice)) return extent.Start;
            from = extent.End;
        }

        return from;
    }

    /// <param name="End">Of the furthest read.</param>
    /// <param name="Bytes">Read so far.</param>
    private record struct Run(ulong Inode, long End, int Bytes, long Announced);
}
