using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// The slices that were read last, or are being read. A slice can only be decrypted whole, and clients read it in small parts. Any thread.
/// </summary>
/// <param name="read">Returns null for a slice that is lost. Neither that nor a failure is remembered.</param>
internal sealed class RecentSlices(Func<SliceRef, Task<byte[]?>> read, Func<long> bytesMax)
{
    /// <summary>Counted for each slice, so that tiny ones cannot fill the table.</summary>
    private const int EntryBytes = 512;

    private const int AheadMax = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<SliceRef, LinkedListNode<Entry>> _known = [];

    /// <summary>The last used comes last.</summary>
    private readonly LinkedList<Entry> _order = [];

    private long _bytes;
    private int _ahead;

    public async Task<byte[]?> ReadAsync(SliceRef slice)
    {
        var node = Find(slice);
        byte[]? content = null;
        try
        {
            return content = await node.Value.Content.Value;
        }
        finally
        {
            if (content is null)
            {
                lock (_gate) Remove(node);
            }
        }
    }

    /// <summary>False if too many are being read ahead. The next reader of the slice meets any failure again.</summary>
    public bool TryReadAhead(SliceRef slice)
    {
        var hasRoom = Interlocked.Increment(ref _ahead) <= AheadMax;
        if (hasRoom) _ = Task.Run(ReadAheadAsync);
        else Interlocked.Decrement(ref _ahead);
        return hasRoom;

        async Task ReadAheadAsync()
        {
            await ((Task)ReadAsync(slice)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Decrement(ref _ahead);
        }
    }

    // The request begins outside of the lock.
    private LinkedListNode<Entry> Find(SliceRef slice)
    {
        var most = bytesMax();
        lock (_gate)
        {
            var node = _known.GetValueOrDefault(slice) ?? new(new Entry(slice, new Lazy<Task<byte[]?>>(() => read(slice))));
            Remove(node);
            _order.AddLast(_known[slice] = node);
            _bytes += slice.Length + EntryBytes;
            while (_bytes > most && _order.Count > 1) Remove(_order.First!);
            return node;
        }
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        if (node.List is null) return;
        _order.Remove(node);
        _known.Remove(node.Value.Slice);
        _bytes -= node.Value.Slice.Length + EntryBytes;
    }

    private sealed record Entry(SliceRef Slice, Lazy<Task<byte[]?>> Content);
}
