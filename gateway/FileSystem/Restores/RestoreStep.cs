using System.Collections.Concurrent;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// One change of a restore. Clients keep working meanwhile, so a step does nothing if its inode or its directory no longer exists when it
/// runs.
/// </summary>
/// <param name="Bytes">The most bytes that its mutation writes for it.</param>
internal abstract record RestoreStep(int Bytes)
{
    /// <summary>Enough for the rows of an inode, its name, its tombstone and its accounts.</summary>
    protected const int InodeBytes = 2000;

    /// <summary>For each stream that is removed or counted again.</summary>
    protected const int StreamBytes = 600;

    /// <summary>The bytes that the removal of an inode writes.</summary>
    protected static int BytesOf(PresentInode? inode) =>
        inode is null ? 0 : InodeBytes + inode.Version.RowBytes + inode.Streams * StreamBytes;

    /// <summary>Creates an inode without a name and without content.</summary>
    /// <param name="Inode">If it has a number, that of a deleted directory that is restored.</param>
    /// <param name="File">With <paramref name="StreamName"/>, the file whose stream it is.</param>
    public sealed record Make(RestoredInode Inode, InodeVersion Historical, RestoredInode? File = null, byte[]? StreamName = null)
        : RestoreStep(InodeBytes + Historical.RowBytes)
    {
        /// <summary>The name that it will get, or that of the inode whose stream it is.</summary>
        public required RestorePlace Place { get; init; }

        /// <summary>It is a stream of a directory.</summary>
        public bool IsOfDirectory { get; init; }
    }

    /// <summary>Adds a part of the content to a new inode.</summary>
    /// <param name="Source">The file that had the content.</param>
    public sealed record Fill(RestoredInode Inode, ulong Source, List<(Extent Extent, byte[]? Inline)> Extents)
        : RestoreStep(InodeBytes + Extents.Sum(one => 200 + (one.Inline?.Length ?? 0)))
    {
        public long ContentBytes => Extents.Sum(one => (long)one.Extent.Length);

        public IEnumerable<Extent> InSlices => Extents.Select(one => one.Extent).Where(one => !one.IsInline);
    }

    /// <summary>A <see cref="Fill"/> whose slices are in a backup. Its content counts too, so that a batch copies 64 MiB at most.</summary>
    /// <param name="Made">The step that has made its inode.</param>
    public sealed record Fetch(Fill Part, Make Made) : RestoreStep(Part.Bytes + (int)(Part.ContentBytes / 64))
    {
        /// <summary>By the slice in the backup: its extents, which refer to the copy.</summary>
        public ConcurrentDictionary<SliceRef, Extent[]> Copies { get; } = new(concurrencyLevel: 1, capacity: 1);

        /// <summary>The inode that gets a name.</summary>
        public RestoredInode Owner => Made.File ?? Made.Inode;
    }

    /// <summary>A <see cref="Fill"/> whose slices were written for it, and have no other reference.</summary>
    public sealed record Attach(Fill Part) : RestoreStep(Part.Bytes)
    {
        public IEnumerable<SliceRef> Slices => Part.InSlices.Select(one => one.Slice).Distinct();
    }

    /// <summary>Links an inode to a name, replacing an existing entry. A directory is moved from its other location.</summary>
    /// <param name="Streams">The number of streams of the inode.</param>
    public sealed record Link(RestorePlace Place, RestoredInode Inode, int Streams, PresentInode? Replaced = null)
        : RestoreStep(InodeBytes + Streams * StreamBytes + BytesOf(Replaced))
    {
        /// <summary>For an unnamed directory, whose link count does not include them.</summary>
        public uint Subdirectories { get; init; }
    }

    /// <summary>Removes a name, if it still refers to the inode.</summary>
    /// <param name="Parks">The inode is a directory that is kept without a name, because a later step needs it.</param>
    public sealed record Unlink(RestorePlace Place, PresentInode Present, bool Parks = false) : RestoreStep(BytesOf(Present))
    {
        /// <summary>For a quota directory: its path before the restore, which may have moved its ancestors since.</summary>
        public string? FormerPath { get; init; }
    }

    /// <summary>Restores the attributes of an inode that is kept.</summary>
    public sealed record Reset(RestoredInode Inode, InodeVersion Historical, int Streams)
        : RestoreStep(InodeBytes + Historical.RowBytes + Streams * StreamBytes);

    public sealed record RemoveStreams(RestoredInode Inode, int Streams) : RestoreStep(InodeBytes + Streams * StreamBytes);

    /// <summary>No change: the steps so far must be committed before the next is planned.</summary>
    public sealed record Commit() : RestoreStep(0);

    /// <summary>No change: the restore ends here, because its user may not change this name.</summary>
    public sealed record Refuse(RestorePlace Place) : RestoreStep(0);

    /// <summary>No change: these steps come next. Directories may be nested more deeply than the stack allows.</summary>
    public sealed record Descend(IEnumerable<RestoreStep> Steps) : RestoreStep(0);
}

/// <summary>A current inode that receives the state of a historical one.</summary>
/// <param name="number">0 until the inode is created.</param>
internal sealed class RestoredInode(ulong number = 0)
{
    public ulong Number { get; set; } = number;

    /// <summary>It is created by this restore, so a directory has no entries yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>Those of a new directory, which the rows may not have yet.</summary>
    public InodePermissions? Permissions { get; init; }
}

/// <summary>An inode as it is now, and how many streams it has.</summary>
internal sealed record PresentInode(ulong Number, InodeVersion Version, int Streams)
{
    public bool IsDirectory => Version.Inode.IsDirectory;

    public uint Links => Version.Inode.Links;
}
