using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// The slices of this epoch that were written and not deleted. An entry refers to them, or may do so at any moment. When the
/// members change, all of them must be copied, including those that no entry refers to yet.
/// </summary>
/// <remarks>
/// Any thread. Of file content, only the last <see cref="CountMax"/> are kept, because no new entry will refer to older ones.
/// </remarks>
internal sealed class WrittenSlices
{
    public const int CountMax = 200_000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<SliceId, (SliceRef Slice, bool IsDurable)> _slices = [];

    /// <summary>Ids say nothing about age, because trays have their own numbers.</summary>
    private readonly Queue<SliceId> _order = new();

    /// <summary>Called before the slice is sent to the nodes.</summary>
    /// <param name="isOfCheckpoint">It is kept until it is deleted, because its entry may come after any number of others.</param>
    public void Begin(SliceRef slice, bool isOfCheckpoint = false)
    {
        lock (_gate)
        {
            _slices[slice.Id] = (slice, false);
            if (!isOfCheckpoint) _order.Enqueue(slice.Id);
            if (_order.Count > CountMax) _slices.Remove(_order.Dequeue());
        }
    }

    /// <summary>Called when W nodes have the slice. From now on an entry may refer to it.</summary>
    public void Durable(SliceRef slice)
    {
        lock (_gate)
        {
            if (_slices.ContainsKey(slice.Id)) _slices[slice.Id] = (slice, true);
        }
    }

    /// <summary>Called when no entry will refer to the slice, because it was not written or has been deleted.</summary>
    public void Forget(SliceId slice)
    {
        lock (_gate) _slices.Remove(slice);
    }

    /// <summary>True while a slice whose id is not above the given one is being sent to the nodes.</summary>
    public bool AreWriting(SliceId upTo)
    {
        lock (_gate) return _slices.Values.Any(known => !known.IsDurable && known.Slice.Id <= upTo);
    }

    /// <summary>
    /// True while an entry refers to the slice or may still do so; always false for slices of earlier epochs. If this returns
    /// false, and the slice is not live when that is checked afterwards, no entry will ever refer to the slice.
    /// </summary>
    public bool Contains(SliceId slice)
    {
        lock (_gate) return _slices.ContainsKey(slice);
    }

    public List<SliceRef> Of(TrayId tray)
    {
        var found = new List<SliceRef>();
        lock (_gate)
        {
            for (var at = 0; at < TrayId.Slices && _slices.Count != 0; at++)
            {
                if (_slices.TryGetValue(tray[at], out var known)) found.Add(known.Slice);
            }
        }

        return found;
    }

    /// <summary>Returns the slices whose id is not above the given one.</summary>
    public SliceRef[] UpTo(SliceId last)
    {
        lock (_gate) return [.. _slices.Values.Select(known => known.Slice).TakeWhile(slice => slice.Id <= last)];
    }
}
