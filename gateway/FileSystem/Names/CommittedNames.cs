using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Where names lead according to the committed rows. The answers do not confirm that this gateway still owns the volume. Use them only
/// for decisions that are followed by a mutation or a confirmed read. Thread-safe.
/// </summary>
internal sealed class CommittedNames(IVolumeStore store)
{
    public bool Exists(NodeId node)
    {
        using var rows = store.OpenSnapshot();
        return NodeRows.TryGet(rows, node, out _);
    }

    /// <summary>True when the name leads to the node.</summary>
    public bool IsNamed(NodeId directory, ReadOnlySpan<byte> name, NodeId node)
    {
        using var rows = store.OpenSnapshot();
        return NodeRows.TryGet(rows, directory, out _)
            && NodeRows.TryGetLink(rows, directory.Inode, name, out var link)
            && link.Inode == node.Inode
            && NodeRows.TryGet(rows, node, out _);
    }

    public bool IsEmptyDirectory(NodeId directory)
    {
        using var rows = store.OpenSnapshot();
        return NodeRows.TryGet(rows, directory, out var inode) && inode.IsDirectory && inode.Entries == 0;
    }

    /// <summary>The node that a name leads to; null when there is none.</summary>
    public NodeId? Find(NodeId directory, ReadOnlySpan<byte> name)
    {
        using var rows = store.OpenSnapshot();
        return NodeRows.TryGetLink(rows, directory.Inode, name, out var link)
            && NodeRows.TryGet(rows, link.Inode, out var inode)
            ? new NodeId(link.Inode, inode.Generation)
            : null;
    }

    /// <summary>True when a directory is another one, or below it.</summary>
    public bool IsWithin(NodeId directory, NodeId above)
    {
        if (directory == above) return true;

        using var rows = store.OpenSnapshot();
        return Ancestors.Of(rows, directory.Inode).Skip(1).Any(one => one.Number == above.Inode);
    }
}
