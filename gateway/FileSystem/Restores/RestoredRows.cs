using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>Writes the rows of restored inodes. Content is not copied: the extents refer to the slices in history.</summary>
internal static class RestoredRows
{
    /// <summary>False if historical content has been freed meanwhile.</summary>
    public static bool HasContent(MutationContext rows, Fill fill) =>
        fill.Extents.TrueForAll(one => one.Inline is not null || SystemRows.TryFindLiveSlice(rows, one.Extent.Slice.Id, out _));

    public static void Make(MutationContext rows, Make make)
    {
        var file = default(Inode);
        if (make.File is not null && !InodeRows.TryGet(rows, make.File.Number, out file)) return;

        var inode = make.Historical.Inode;
        (inode.ChangeTime, inode.QuotaDirectory, inode.Links) = (rows.ClockNanoseconds, null, 1);
        inode.Flags &= InodeVersion.AclFlags | InodeFlags.IsStream;
        if (inode.IsDirectory) (inode.Entries, inode.NextCookie) = (0, FileSystemLimits.FirstEntryCookie);
        if (inode.IsFile) (inode.Used, inode.CreateVerifier, inode.InlineBytes) = (0, 0, 0);

        var number = TakeNumber(rows, make.Inode, ref inode);
        foreach (var (kind, value) in make.Historical.Rows) rows.Put(RowKeys.One(kind, number), value);
        if (make.File is null)
        {
            UnnamedInodes.Keep(rows, number, ref inode);
            return;
        }

        inode.StreamOf = make.File.Number;
        inode.CountWith(file);
        InodeRows.Put(rows, number, inode);
        StreamRows.Put(rows, make.File.Number, new StreamLink(number, make.StreamName!));
        file.Flags |= InodeFlags.HasStreams;
        InodeRows.Put(rows, make.File.Number, file);
    }

    public static void Fill(MutationContext rows, Fill fill)
    {
        var number = fill.Inode.Number;
        if (!InodeRows.TryGet(rows, number, out var inode)) return;

        ExclusionRows.Lift(rows, fill.Source);
        foreach (var (extent, inline) in fill.Extents)
        {
            if (inline is not null)
            {
                ExtentRows.PutInline(rows, number, ref inode, extent.Start, inline);
                continue;
            }

            ExtentRows.PutSlice(rows, number, ref inode, extent);
            ExtentRows.AddReferences(rows, extent.Slice, 1, first: !SystemRows.IsReferenced(rows, extent.Slice.Id));
        }

        InodeRows.Put(rows, number, inode);
    }

    /// <summary>The caller writes the inode.</summary>
    public static void Reset(MutationContext rows, ulong number, ref Inode inode, InodeVersion past, bool keepsPermissions)
    {
        // They may have changed since the step was planned.
        if (keepsPermissions) past = past.With(InodePermissions.Read(rows, number, inode));

        var then = past.Inode;
        (inode.Mode, inode.Uid, inode.Gid, inode.Dos) = (then.Mode, then.Uid, then.Gid, then.Dos);
        (inode.ModifyTime, inode.BirthTime, inode.ExtendedAttributeBytes) = (then.ModifyTime, then.BirthTime, then.ExtendedAttributeBytes);
        inode.Flags = (inode.Flags & ~InodeVersion.AclFlags) | (then.Flags & InodeVersion.AclFlags);
        inode.Touch(rows.ClockNanoseconds);
        foreach (var kind in InodeVersion.Kinds)
        {
            var key = RowKeys.One(kind, number);
            if (past.RowOf(kind) is { IsEmpty: false } value) rows.Put(key, value);
            else if (rows.TryGet(key, out _)) rows.Delete(key);
        }
    }

    // A restored directory keeps its generation, so its handles are valid again, and never reuses a cookie.
    private static ulong TakeNumber(MutationContext rows, RestoredInode restored, ref Inode inode)
    {
        var counters = InodeRows.GetCounters(rows);
        if (restored.Number != 0 && !InodeRows.TryGet(rows, restored.Number, out _)
            && Tombstone.TryGet(rows, restored.Number, out var tombstone))
        {
            inode.NextCookie = Inode.Read(tombstone.InodeRow).NextCookie;
        }
        else
        {
            (restored.Number, inode.Generation) = (counters.NextInode, Inode.GenerationAt(rows.ClockNanoseconds));
            counters = counters with { NextInode = counters.NextInode + 1 };
        }

        InodeRows.PutCounters(rows, counters with { Inodes = counters.Inodes + 1 });
        return restored.Number;
    }
}
