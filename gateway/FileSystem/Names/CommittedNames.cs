using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Resolves names in the committed rows. The results do not confirm that this gateway still owns the volume. Use them only for decisions
/// that are followed by a mutation or a confirmed read. Thread-safe.
/// </summary>
internal sealed class CommittedNames(IVolumeStore store)
{
    public bool Exists(InodeId inode)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, inode, out _);
    }

    /// <summary>True when the name refers to the inode.</summary>
    public bool IsNamed(InodeId directory, ReadOnlySpan<byte> name, InodeId inode)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, directory, out _)
            && InodeRows.TryGetLink(rows, directory.Number, name, out var link)
            && link.Inode == inode.Number
            && InodeRows.TryGet(rows, inode, out _);
    }

    public bool IsEmptyDirectory(InodeId directory)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, directory, out var inode) && inode.IsDirectory && inode.Entries == 0;
    }

    /// <summary>The inode that a name refers to; null when there is none.</summary>
    public InodeId? Find(InodeId directory, ReadOnlySpan<byte> name)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGetLink(rows, directory.Number, name, out var link)
            && InodeRows.TryGet(rows, link.Inode, out var inode)
            ? new InodeId(link.Inode, inode.Generation)
            : null;
    }

    /// <summary>The number of the directory in which an inode got its newest name; null if it never had one.</summary>
    public ulong? FindDirectoryOf(InodeId inode)
    {
        using var rows = store.OpenSnapshot();
        return NameRows.TryGetPlace(rows, inode.Number, out var directory, out _) ? directory : null;
    }

    /// <summary>True when <paramref name="directory"/> is <paramref name="above"/>, or is below it.</summary>
    public bool IsWithin(InodeId directory, InodeId above)
    {
        if (directory == above) return true;

        using var rows = store.OpenSnapshot();
        return Ancestors.Of(rows, directory.Number).Skip(1).Any(one => one.Number == above.Number);
    }
}
