using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Removes inodes with all their rows, within one mutation. Work beyond the limit of one mutation is recorded in reclaim rows for the
/// background.
/// </summary>
internal sealed class InodeRemoval(MutationContext context)
{
    private readonly List<Extent> _scratch = [];
    private int _budget = ReclaimMutation.ExtentsAtOnceMax;

    /// <summary>The files and streams removed.</summary>
    public List<ulong> Files { get; } = [];

    public void Remove(ulong number, ref Inode inode)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        if (inode.QuotaDirectory is not null) AccountRows.Release(context, number);
        context.Delete(RowKeys.One(key, RowKeys.InodePrefix, number));
        var counters = InodeRows.GetCounters(context);
        InodeRows.PutCounters(context, counters with { Inodes = counters.Inodes - 1 });
        if (inode.Type == InodeType.SymbolicLink) context.Delete(RowKeys.One(key, RowKeys.TargetPrefix, number));
        if ((inode.Flags & InodeFlags.IsUnnamed) != 0) context.Delete(RowKeys.One(key, RowKeys.UnnamedPrefix, number));
        if (inode.ExtendedAttributeBytes > 0) AttributeRows.Put(context, number, ref inode, []);
        DescriptorRows.Delete(context, number, ref inode);
        if ((inode.Flags & InodeFlags.HasStreams) != 0)
        {
            foreach (var stream in StreamRows.List(context, number)) RemoveStream(number, stream);
        }

        // The place of a file decides whether its content goes into the history, so that is deleted last.
        if (!inode.IsFile || RemoveContent(number, ref inode)) ExclusionRows.Forget(context, number);
        else ExclusionRows.Detach(context, number);
        if (!inode.IsStream) NameRows.DeleteOwn(context, number);
        Authorship.Forget(context, number);
    }

    /// <summary>Removes a stream and its name. The caller updates the flag of the file.</summary>
    public void RemoveStream(ulong file, in StreamLink stream)
    {
        StreamRows.Delete(context, file, stream.Name);
        if (!InodeRows.TryGet(context, stream.Inode, out var inode))
            throw new InvalidDataException("A stream row refers to a missing inode.");
        Remove(stream.Inode, ref inode);
    }

    // False if work is left for the background.
    private bool RemoveContent(ulong number, ref Inode inode)
    {
        Files.Add(number);
        var whole = (inode.Flags & InodeFlags.Cutting) == 0;
        if (whole && inode.Used > 0)
            whole = ExtentRows.Clear(context, number, ref inode, 0, long.MaxValue, ref _budget, _scratch) == long.MaxValue;
        if (inode.InlineBytes > ExtentRows.InlineKeptBytes)
        {
            Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
            context.Delete(RowKeys.One(key, RowKeys.InlinePrefix, number));
        }

        if (whole && (inode.Flags & InodeFlags.WasLocked) == 0) return true;

        ReclaimMutation.Mark(context, number);
        return false;
    }
}
