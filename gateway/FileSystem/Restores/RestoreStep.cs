using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// One change of a restore. Clients go on meanwhile, so a step does nothing if its inode or its directory is gone by the time it runs.
/// </summary>
/// <param name="Bytes">What its mutation writes for it, at most.</param>
internal abstract record RestoreStep(int Bytes)
{
    /// <summary>Enough for the rows of an inode, its name, its tombstone and its accounts.</summary>
    protected const int InodeBytes = 2000;

    /// <summary>For each stream that is removed or counted again.</summary>
    protected const int StreamBytes = 600;

    /// <summary>What it takes to remove an inode.</summary>
    protected static int BytesOf(PresentInode? inode) =>
        inode is null ? 0 : InodeBytes + inode.Version.RowBytes + inode.Streams * StreamBytes;

    /// <summary>Makes an inode without a name and without content.</summary>
    /// <param name="Inode">If it has a number, that of a deleted directory, which comes back.</param>
    /// <param name="File">With <paramref name="StreamName"/>, the file whose stream it is.</param>
    public sealed record Make(RestoredInode Inode, InodeVersion Past, RestoredInode? File = null, byte[]? StreamName = null)
        : RestoreStep(InodeBytes + Past.RowBytes);

    /// <summary>Gives a part of its content to an inode that was made.</summary>
    public sealed record Fill(RestoredInode Inode, List<(Extent Extent, byte[]? Inline)> Extents)
        : RestoreStep(InodeBytes + Extents.Sum(one => 200 + (one.Inline?.Length ?? 0)));

    /// <summary>Lets a name lead to an inode, in place of what has the name. A directory leaves its other place.</summary>
    /// <param name="Streams">How many the inode has.</param>
    public sealed record Link(RestorePlace Place, RestoredInode Inode, int Streams, PresentInode? Replaced = null)
        : RestoreStep(InodeBytes + Streams * StreamBytes + BytesOf(Replaced))
    {
        /// <summary>Of a directory without a name, which does not count them.</summary>
        public uint Subdirectories { get; init; }
    }

    /// <summary>Removes a name, if it still leads to the inode.</summary>
    /// <param name="Parks">The inode is a directory that is kept without a name, because a later step needs it.</param>
    public sealed record Unlink(RestorePlace Place, PresentInode Present, bool Parks = false) : RestoreStep(BytesOf(Present))
    {
        /// <summary>Of a directory with a quota: its path before the restore, which may have moved those above it since.</summary>
        public string? FormerPath { get; init; }
    }

    /// <summary>Gives an inode that stays the attributes of the past.</summary>
    public sealed record Reset(RestoredInode Inode, InodeVersion Past, int Streams)
        : RestoreStep(InodeBytes + Past.RowBytes + Streams * StreamBytes);

    public sealed record RemoveStreams(RestoredInode Inode, int Streams) : RestoreStep(InodeBytes + Streams * StreamBytes);

    /// <summary>No change: the steps so far must be committed before the next is planned.</summary>
    public sealed record Commit() : RestoreStep(0);

    /// <summary>No change: these steps come next. Directories may be nested more deeply than the stack allows.</summary>
    public sealed record Descend(IEnumerable<RestoreStep> Steps) : RestoreStep(0);
}

/// <summary>A present inode that a restore gives the state of an inode of the past.</summary>
/// <param name="number">0 until the inode is made.</param>
internal sealed class RestoredInode(ulong number = 0)
{
    public ulong Number { get; set; } = number;

    /// <summary>It is made by this restore, so a directory has no entries yet.</summary>
    public bool IsNew { get; init; }
}

/// <summary>An inode as it is now, and how many streams it has.</summary>
internal sealed record PresentInode(ulong Number, InodeVersion Version, int Streams)
{
    public bool IsDirectory => Version.Inode.IsDirectory;

    public uint Links => Version.Inode.Links;
}
