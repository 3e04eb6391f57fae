using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Authors;

/// <summary>
/// Finds a copy of a file by its name, such as <c>report.docx.locked</c> beside <c>report.docx</c>. An NFS 3 client reads a file from its
/// cache without a request, so the copy is all that the server sees of that read.
/// </summary>
internal static class NamedCopies
{
    /// <summary>This bounds the work of a deletion.</summary>
    private const int CandidatesMax = 8;

    /// <summary>The content of a file that is this new may still be in the cache of the client.</summary>
    private const long UnflushedNanoseconds = TimeSpan.TicksPerMinute * TimeSpan.NanosecondsPerTick;

    /// <summary>A smaller file is no copy, because recorders name thumbnails and indexes in the same way.</summary>
    public static bool Exist(MutationContext rows, ulong directory, ReadOnlySpan<byte> name, long size)
    {
        Span<byte> prefix = stackalloc byte[RowKeys.NameBytesMax + 1];
        prefix = prefix[..(RowKeys.Name(prefix, directory, name).Length + 1)];
        prefix[^1] = (byte)'.';

        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(prefix);
        for (var seen = 0; more && seen < CandidatesMax && cursor.Key.StartsWith(prefix); seen++, more = cursor.MoveNext())
        {
            if (!InodeRows.TryGet(rows, InodeRows.ReadLink(cursor.Value).Inode, out var other) || !other.IsFile) continue;
            if (other.Size >= size / 2 || rows.ClockNanoseconds - other.ChangeTime < UnflushedNanoseconds) return true;
        }

        return false;
    }
}
