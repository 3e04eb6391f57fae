using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Past;

/// <summary>
/// Makes nodes of the past again, with new numbers. Their content is not copied: they refer to the same slices. The first node has no name
/// until it is put in its place.
/// </summary>
internal sealed class RestoreMutation(IReadOnlyList<PastNode> nodes) : Mutation
{
    private readonly Dictionary<ulong, Inode> _changed = [];

    /// <summary>Ok, or Stale if content of the past has been freed meanwhile. Nothing is changed then.</summary>
    public FileStatus Status { get; private set; }

    public override void Execute(MutationContext context)
    {
        Status = HasContent(context) ? FileStatus.Ok : FileStatus.Stale;
        if (Status != FileStatus.Ok) return;

        _changed.Clear();
        var counters = NodeRows.GetCounters(context);
        foreach (var node in nodes)
        {
            if (node.Same is null)
            {
                node.Number = counters.NextInode;
                counters = new Counters(counters.NextInode + 1, counters.Nodes + 1);
                Make(context, node);
            }
            else
            {
                node.Number = node.Same.Number;
                if (node.Directory is not null) Change(context, node.Number, (ref Inode inode) => inode.Links++);
            }

            Name(context, node);
            if (node.Extents.Count > 0) Fill(context, node);
        }

        NodeRows.PutCounters(context, counters);
        foreach (var (number, inode) in _changed) NodeRows.Put(context, number, inode);
    }

    private delegate void InodeChange(ref Inode inode);

    private bool HasContent(MutationContext context)
    {
        foreach (var node in nodes)
        {
            foreach (var (extent, inline) in node.Extents)
            {
                if (inline is null && !SystemRows.TryFindLiveSlice(context, extent.Slice.Id, out _)) return false;
            }
        }

        return true;
    }

    private void Make(MutationContext context, PastNode node)
    {
        const InodeFlags kept = InodeFlags.HasDescriptor | InodeFlags.HasPosixLists | InodeFlags.IsStream;
        var inode = node.Inode;
        inode.Generation = Inode.GenerationAt(context.ClockNanoseconds);
        inode.Flags &= kept;
        inode.QuotaDirectory = null;
        inode.Links = node.Inode.IsDirectory ? 2u : 1u;
        inode.ChangeTime = context.ClockNanoseconds;
        if (inode.IsDirectory)
        {
            inode.Entries = 0;
            inode.NextCookie = FileSystemLimits.FirstEntryCookie;
        }
        else if (inode.IsFile)
        {
            inode.Used = 0;
            inode.CreateVerifier = 0;
            inode.InlineBytes = 0;
            if (node.StreamOf is { } file) inode.StreamOf = file.Number;
        }

        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        foreach (var (kind, value) in node.Rows) context.Put(RowKeys.One(key, kind, node.Number), value);
        if (node.Directory is null && node.StreamOf is null) UnnamedNodes.Keep(context, node.Number, ref inode);
        _changed[node.Number] = inode;
    }

    private void Name(MutationContext context, PastNode node)
    {
        if (node.StreamOf is { } file)
        {
            StreamRows.Put(context, file.Number, new StreamLink(node.Number, node.Name));
            Change(context, file.Number, (ref Inode inode) => inode.Flags |= InodeFlags.HasStreams);
        }

        if (node.Directory is not { } directory) return;
        var type = (node.Same ?? node).Inode.Type;
        Change(context, directory.Number, (ref Inode above) =>
        {
            NodeRows.Link(context, directory.Number, ref above, node.Name, node.Number, type);
            if (type == NodeType.Directory) above.Links++;
        });
        if (type == NodeType.Directory) Change(context, node.Number, (ref Inode inode) => inode.Parent = directory.Number);
    }

    private void Fill(MutationContext context, PastNode node) => Change(context, node.Number, (ref Inode inode) =>
    {
        foreach (var (extent, inline) in node.Extents)
        {
            if (inline is not null)
            {
                ExtentRows.PutInline(context, node.Number, ref inode, extent.Start, inline);
                continue;
            }

            ExtentRows.PutSlice(context, node.Number, ref inode, extent);
            ExtentRows.AddReferences(context, extent.Slice, 1, first: !SystemRows.IsReferenced(context, extent.Slice.Id));
        }
    });

    private void Change(MutationContext context, ulong number, InodeChange change)
    {
        if (!_changed.TryGetValue(number, out var inode) && !NodeRows.TryGet(context, number, out inode))
            throw new InvalidDataException("A restored node is gone.");
        change(ref inode);
        _changed[number] = inode;
    }
}
