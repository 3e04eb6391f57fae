using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>Writes the extents of files. Ranges without an extent stay holes.</summary>
internal sealed class ContentCopy(IRowReader rows, SliceReading tryRead, ExtractReport report, CancellationToken stop)
{
    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(SliceLimits.BytesMax);

    /// <summary>Returns what the node lacks of the file; null if it has everything.</summary>
    public MissingContent? Copy(ulong number, long size, SafeFileHandle file)
    {
        SetLength(file, size);
        var missing = new MissingContent();
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(RowKeys.Extent(key, number, 1)); more; more = cursor.MoveNext())
        {
            stop.ThrowIfCancellationRequested();
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ExtentPrefix, number)) break;

            // After a long truncation, extents beyond the size may be left.
            var extent = Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value);
            if (extent.Start >= size) break;

            var length = (int)Math.Min(extent.Length, size - extent.Start);
            if (extent.IsInline) Write(file, cursor.Value.Slice(Extent.InlineHeadBytes, length), extent.Start);
            else if (!TryCopy(extent, 0, length, file)) CopyIntactBlocks(extent, length, file, missing);
        }

        return missing.Bytes == 0 ? null : missing;
    }

    private static void SetLength(SafeFileHandle file, long size)
    {
        try
        {
            RandomAccess.SetLength(file, size);
        }
        catch (ArgumentOutOfRangeException error)
        {
            // The runtime reports EFBIG in this way.
            throw new IOException("the file is too large for the target's file system", error);
        }
    }

    private void CopyIntactBlocks(in Extent extent, int length, SafeFileHandle file, MissingContent missing)
    {
        for (var at = 0; at < length;)
        {
            var count = Math.Min(length - at, SliceLimits.BlockBytes - (extent.SliceOffset + at) % SliceLimits.BlockBytes);
            if (!TryCopy(extent, at, count, file)) missing.Add(extent.Start + at, count);
            at += count;
        }
    }

    private bool TryCopy(in Extent extent, int at, int count, SafeFileHandle file)
    {
        var bytes = _buffer.AsSpan(0, count);
        if (!tryRead(extent.Slice, extent.SliceOffset + at, bytes)) return false;

        Write(file, bytes, extent.Start + at);
        return true;
    }

    private void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        RandomAccess.Write(file, bytes, offset);
        report.Bytes += bytes.Length;
    }
}

/// <summary>Reads a range of a slice. False if it is missing or damaged.</summary>
internal delegate bool SliceReading(SliceRef slice, int offset, Span<byte> destination);
