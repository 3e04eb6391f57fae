using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>The inodes whose removal is decided but not yet committed, so that snapshots still show them. Thread-safe.</summary>
/// <remarks>
/// A mutation adds the inode before it asks whether the inode is open. An open enters its table before it looks here. So either the
/// mutation keeps the inode for the open, or the open waits for the commit.
/// </remarks>
internal sealed class PendingRemovals(IVolumeStore store)
{
    private readonly Lock _sync = new();
    private readonly Dictionary<InodeId, long> _numbers = [];
    private readonly Queue<(InodeId Inode, long Number)> _order = new();
    private long _last;

    /// <summary>Call in the mutation. Returns the number to give to <see cref="NoteCommitted"/>.</summary>
    public long Add(InodeId inode)
    {
        lock (_sync)
        {
            _numbers[inode] = ++_last;
            _order.Enqueue((inode, _last));
            return _last;
        }
    }

    /// <summary>Mutations are committed in order, so this also ends the earlier removals whose outcome was unknown.</summary>
    public void NoteCommitted(long number)
    {
        lock (_sync)
        {
            while (_order.TryPeek(out var oldest) && oldest.Number <= number)
            {
                _order.Dequeue();
                if (_numbers[oldest.Inode] == oldest.Number) _numbers.Remove(oldest.Inode);
            }
        }
    }

    public bool Contains(InodeId inode)
    {
        lock (_sync) return _numbers.ContainsKey(inode);
    }

    /// <summary>Ok when new snapshots show the removal of the inode, if there was one.</summary>
    public async ValueTask<FileStatus> WaitAsync(InodeId inode)
    {
        long number;
        lock (_sync)
        {
            if (!_numbers.TryGetValue(inode, out number)) return FileStatus.Ok;
        }

        // A mutation that changes nothing is answered after all earlier ones.
        var outcome = await store.ExecuteAsync(new RowsMutation(static _ => { }));
        if (outcome == StoreOutcome.Ok) NoteCommitted(number);
        return StoreStatus.Of(outcome);
    }
}
