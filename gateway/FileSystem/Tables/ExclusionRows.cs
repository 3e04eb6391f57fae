using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>Decides which files have no history: those that have been below an excluded directory all their life (ADR 59).</summary>
/// <remarks>
/// <code>
/// 'x' | inode BE     0x01 | is a top (1) | first inode LE
/// '#exclusions'      0x01 | the excluded directories, LE
/// </code>
/// Inode numbers grow, so a row says from which number on the inodes at or below its own can be excluded. The answer depends only on
/// these rows and the <c>B</c> rows, which both have a history. A file that has had a history once is never excluded again. So when an
/// excluded file releases a slice, no view by time has shown that slice.
/// </remarks>
internal static class ExclusionRows
{
    public const int DirectoriesMax = 100;

    private const ulong Never = ulong.MaxValue;
    private const byte Version = 1;
    private const int Bytes = 1 + 1 + 8;

    /// <summary>False if the volume has never had an exclusion.</summary>
    public static bool AreUsed(IRowReader rows) => rows.TryGet(RowKeys.Exclusions, out _);

    /// <summary>True for a file without history.</summary>
    public static bool Covers(IRowReader rows, ulong file) => AreUsed(rows) && file >= FindFirst(rows, file);

    /// <summary>True for a directory whose new files have no history.</summary>
    public static bool Contains(IRowReader rows, ulong directory) => AreUsed(rows) && FindFirst(rows, directory) != Never;

    /// <summary>The excluded directories that still exist.</summary>
    public static List<ulong> List(IRowReader rows) => ListTops(rows).FindAll(top => NameRows.TryGetPlace(rows, top, out _, out _));

    /// <summary>Files that are created below the directory from now on have no history.</summary>
    public static void Begin(MutationContext rows, ulong directory)
    {
        List<ulong> all = [.. List(rows), directory];
        foreach (var deleted in ListTops(rows).Except(all)) rows.Delete(RowKeys.One(RowKeys.ExclusionPrefix, deleted));

        InodeListRow.Put(rows, RowKeys.Exclusions, all);
        Put(rows, directory, isTop: true, NextInode(rows));
    }

    /// <summary>The present files below the directory get a history, also if another excluded directory is above it.</summary>
    public static void End(MutationContext rows, ulong directory) => Put(rows, directory, isTop: false, NextInode(rows));

    /// <summary>Gives a file a history. Call before it shares a slice with another one, whose history may need that slice.</summary>
    public static void Lift(MutationContext rows, ulong file)
    {
        if (Covers(rows, file)) Put(rows, file, isTop: false, Never);
    }

    /// <summary>Call before the <c>B</c> row of an existing inode changes, so that what has a history keeps it at the new place.</summary>
    public static void NoteMove(MutationContext rows, ulong directory, in NameLink link)
    {
        if (!AreUsed(rows)) return;

        var (number, isDirectory) = (link.Inode, link.Type == InodeType.Directory);
        if (Find(rows, number) is { IsTop: true })
        {
            if (!isDirectory) Lift(rows, number);
            return;
        }

        var (before, after) = (Math.Min(FindFirst(rows, number), NextInode(rows)), FindFirst(rows, directory));
        if (isDirectory ? after < before : after <= number && number < before) Put(rows, number, isTop: false, before);
    }

    /// <summary>Call before a file that still has extents loses its <c>B</c> row, so that it stays excluded.</summary>
    public static void Detach(MutationContext rows, ulong file)
    {
        if (Covers(rows, file)) Put(rows, file, isTop: true, file);
    }

    /// <summary>Call when nothing else of an inode is left.</summary>
    /// <remarks>An excluded directory keeps its row for a restore, until another one is excluded.</remarks>
    public static void Forget(MutationContext rows, ulong number)
    {
        if (Find(rows, number) is not null && !ListTops(rows).Contains(number)) rows.Delete(RowKeys.One(RowKeys.ExclusionPrefix, number));
    }

    // With those that were deleted.
    private static List<ulong> ListTops(IRowReader rows) =>
        InodeListRow.Find(rows, RowKeys.Exclusions)?.FindAll(directory => Find(rows, directory) is { IsTop: true }) ?? [];

    // The highest bound on the way up to the nearest top.
    private static ulong FindFirst(IRowReader rows, ulong number)
    {
        var highest = 0ul;
        do
        {
            if (Find(rows, number) is not var (isTop, first)) continue;

            highest = Math.Max(highest, first);
            if (isTop) return highest;
        }
        while (NameRows.TryGetPlace(rows, number, out number, out _));
        return Never;
    }

    private static ulong NextInode(MutationContext rows) => InodeRows.GetCounters(rows).NextInode;

    private static (bool IsTop, ulong First)? Find(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        if (!rows.TryGet(RowKeys.One(key, RowKeys.ExclusionPrefix, number), out var row)) return null;
        return row.Length == Bytes && row[0] == Version
            ? (row[1] != 0, BinaryPrimitives.ReadUInt64LittleEndian(row[2..]))
            : throw new InvalidDataException("The row of an exclusion is malformed.");
    }

    private static void Put(MutationContext rows, ulong number, bool isTop, ulong first)
    {
        Span<byte> row = stackalloc byte[Bytes];
        (row[0], row[1]) = (Version, isTop ? (byte)1 : (byte)0);
        BinaryPrimitives.WriteUInt64LittleEndian(row[2..], first);
        rows.Put(RowKeys.One(RowKeys.ExclusionPrefix, number), row);
    }
}
