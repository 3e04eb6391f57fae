using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// The attributes of inodes as clients see them: those of the rows, with written data that is not durable yet, and with the
/// write times that open files hold back. Thread-safe.
/// </summary>
/// <param name="store">The rows.</param>
/// <param name="fileSystemId">The fsid of all inodes.</param>
/// <param name="dirty">Written data that is not durable yet.</param>
/// <param name="opens">Opens that hold write times back.</param>
/// <param name="past">Null for the live tree.</param>
internal sealed class InodeView(IVolumeStore store, ulong fileSystemId, DirtyFiles dirty, IOpenFiles opens, IHistoricalView? past)
{
    /// <summary>The fsid of all inodes.</summary>
    public ulong FileSystemId => fileSystemId;

    /// <summary>The attributes of any inode except a stream.</summary>
    public InodeAttributes Describe(ulong number, in Inode inode)
    {
        if (past is not null) return past.Describe(number, inode, fileSystemId);
        if (!inode.IsFile) return inode.Describe(number, fileSystemId);

        var held = opens.HeldWriteTime(new InodeId(number, inode.Generation));
        if (!dirty.HasAny) return inode.Describe(number, fileSystemId, held);

        var shown = inode;
        dirty.Overlay(number, ref shown);
        return shown.Describe(number, fileSystemId, held);
    }

    public InodeAttributes DescribeStream(IRowReader rows, ulong number, Inode stream)
    {
        if (!InodeRows.TryGet(rows, stream.StreamOf, out var file))
            throw new InvalidDataException("A stream has no file.");
        dirty.Overlay(number, ref stream);
        var attributes = stream.DescribeStream(number, file, fileSystemId);
        return past is null ? attributes : attributes with { HistoryKey = past.Key };
    }

    /// <summary>The file id that clients see.</summary>
    public ulong FileIdOf(ulong number) => past is null ? number : past.FileIdOf(number);

    /// <summary>False when the inode does not exist.</summary>
    public bool TryDescribe(InodeId id, out InodeAttributes attributes)
    {
        using var rows = store.OpenSnapshot();
        var found = InodeRows.TryGet(rows, id, out var inode);
        attributes = default;
        if (found) attributes = inode.IsStream ? DescribeStream(rows, id.Number, inode) : Describe(id.Number, inode);
        return found;
    }

    /// <summary>The attributes of an inode that an operation does not change; empty when it does not exist.</summary>
    public InodeChange Unchanged(InodeId id)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, id, out var inode)
            ? new InodeChange(inode.Before(), Describe(id.Number, inode))
            : default;
    }

    /// <summary>Pairs the attributes before a change with the current ones.</summary>
    public InodeChange Since(AttributesBefore? before, InodeId inode) =>
        new(before, TryDescribe(inode, out var attributes) ? attributes : null);
}
