using Gateway.FileSystem.Data;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// One change of a restore. Clients go on meanwhile, so a step does nothing if its node or its directory is gone by the time it runs.
/// </summary>
/// <param name="Bytes">What its mutation writes for it, at most.</param>
internal abstract record RestoreStep(int Bytes)
{
    /// <summary>Enough for the rows of a node, its name, its tombstone and its accounts.</summary>
    protected const int NodeBytes = 2000;

    /// <summary>For each stream that is removed or counted again.</summary>
    protected const int StreamBytes = 600;

    /// <summary>What it takes to remove a node.</summary>
    protected static int BytesOf(PresentNode? node) => node is null ? 0 : NodeBytes + node.Node.RowBytes + node.Streams * StreamBytes;

    /// <summary>Makes a node without a name and without content.</summary>
    /// <param name="Node">If it has a number, that of a deleted directory, which comes back.</param>
    /// <param name="File">With <paramref name="StreamName"/>, the file whose stream it is.</param>
    public sealed record Make(RestoredNode Node, PastNode Past, RestoredNode? File = null, byte[]? StreamName = null)
        : RestoreStep(NodeBytes + Past.RowBytes);

    /// <summary>Gives a part of its content to a node that was made.</summary>
    public sealed record Fill(RestoredNode Node, List<(Extent Extent, byte[]? Inline)> Extents)
        : RestoreStep(NodeBytes + Extents.Sum(one => 200 + (one.Inline?.Length ?? 0)));

    /// <summary>Lets a name lead to a node, in place of what has the name. A directory leaves its other place.</summary>
    /// <param name="Streams">How many the node has.</param>
    public sealed record Link(RestorePlace Place, RestoredNode Node, int Streams, PresentNode? Replaced = null)
        : RestoreStep(NodeBytes + Streams * StreamBytes + BytesOf(Replaced))
    {
        /// <summary>Of a directory without a name, which does not count them.</summary>
        public uint Subdirectories { get; init; }
    }

    /// <summary>Removes a name, if it still leads to the node.</summary>
    /// <param name="Parks">The node is a directory that is kept without a name, because a later step needs it.</param>
    public sealed record Unlink(RestorePlace Place, PresentNode Present, bool Parks = false) : RestoreStep(BytesOf(Present))
    {
        /// <summary>Of a directory with a quota: its path before the restore, which may have moved those above it since.</summary>
        public string? FormerPath { get; init; }
    }

    /// <summary>Gives a node that stays the attributes of the past.</summary>
    public sealed record Reset(RestoredNode Node, PastNode Past, int Streams)
        : RestoreStep(NodeBytes + Past.RowBytes + Streams * StreamBytes);

    public sealed record RemoveStreams(RestoredNode Node, int Streams) : RestoreStep(NodeBytes + Streams * StreamBytes);

    /// <summary>No change: the steps so far must be committed before the next is planned.</summary>
    public sealed record Commit() : RestoreStep(0);

    /// <summary>No change: these steps come next. Directories may be nested more deeply than the stack allows.</summary>
    public sealed record Descend(IEnumerable<RestoreStep> Steps) : RestoreStep(0);
}

/// <summary>A present node that a restore gives the state of a node of the past.</summary>
/// <param name="number">0 until the node is made.</param>
internal sealed class RestoredNode(ulong number = 0)
{
    public ulong Number { get; set; } = number;

    /// <summary>It is made by this restore, so a directory has no entries yet.</summary>
    public bool IsNew { get; init; }
}

/// <summary>A node as it is now, and how many streams it has.</summary>
internal sealed record PresentNode(ulong Number, PastNode Node, int Streams)
{
    public bool IsDirectory => Node.Inode.IsDirectory;

    public uint Links => Node.Inode.Links;
}
