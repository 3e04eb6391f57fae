namespace Gateway.FileSystem.Notices;

/// <summary>
/// Notifies listeners of the changes in a tree. A change is described inside its mutation, where it also gets its sequence number, and is
/// published when the mutation is durable. Without listeners it costs one comparison.
/// </summary>
/// <remarks>
/// Thread-safe. One thread at a time notifies, and other threads queue their changes for it. So a change may be published shortly after the
/// reply to its operation.
/// </remarks>
public sealed class TreeChanges
{
    private readonly Lock _sync = new();
    private readonly SortedDictionary<ulong, IReadOnlyList<TreeChange>> _waiting = [];
    private readonly Queue<TreeChange> _due = [];
    private volatile TreeListener[] _listeners = [];
    private ulong _issued;
    private ulong _published;
    private bool _isPublishing;

    internal bool IsWanted
    {
        get
        {
            foreach (var listener in _listeners)
            {
                if (listener.IsListening) return true;
            }

            return false;
        }
    }

    public void Add(TreeListener listener)
    {
        lock (_sync) _listeners = [.. _listeners, listener];
    }

    /// <summary>Takes the next sequence number. It must be passed to <see cref="Publish(ulong, IReadOnlyList{TreeChange})"/>.</summary>
    internal ulong TakeSequenceNumber()
    {
        lock (_sync) return ++_issued;
    }

    /// <summary>Publishes the changes of a sequence number; none if the mutation failed.</summary>
    internal void Publish(ulong sequenceNumber, IReadOnlyList<TreeChange> changes)
    {
        lock (_sync)
        {
            _waiting.Add(sequenceNumber, changes);
            while (_waiting.Remove(_published + 1, out var next))
            {
                _published++;
                foreach (var change in next) _due.Enqueue(change);
            }

            if (_isPublishing) return;
            _isPublishing = true;
        }

        PublishDue();
    }

    /// <summary>Publishes a change that is not ordered among the mutations.</summary>
    internal void Publish(TreeChange change)
    {
        lock (_sync)
        {
            _due.Enqueue(change);
            if (_isPublishing) return;
            _isPublishing = true;
        }

        PublishDue();
    }

    private void PublishDue()
    {
        for (; ; )
        {
            TreeChange? change;
            lock (_sync)
            {
                if (!_due.TryDequeue(out change))
                {
                    _isPublishing = false;
                    return;
                }
            }

            foreach (var listener in _listeners) listener.OnChange(change);
        }
    }
}
