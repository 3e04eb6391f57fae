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
    private readonly SortedSet<SliceRef> _slices = new(Comparer<SliceRef>.Create((left, right) => left.Id.CompareTo(right.Id)));

    /// <summary>Those that are not durable yet.</summary>
    private readonly HashSet<SliceId> _writing = [];

    /// <summary>Ids say nothing about age, because trays have their own numbers.</summary>
    private readonly Queue<SliceId> _order = new();

    /// <summary>Called before the slice is sent to the nodes.</summary>
    /// <param name="isOfCheckpoint">It is kept until it is deleted, because its entry may come after any number of others.</param>
    public void Begin(SliceRef slice, bool isOfCheckpoint = false)
    {
        lock (_gate)
        {
            _slices.Add(slice);
            _writing.Add(slice.Id);
            if (!isOfCheckpoint) _order.Enqueue(slice.Id);
            if (_order.Count > CountMax) Forget(_order.Dequeue());
        }
    }

    /// <summary>Called when W nodes have the slice. From now on an entry may refer to it.</summary>
    public void Durable(SliceRef slice)
    {
        lock (_gate) _writing.Remove(slice.Id);
    }

    /// <summary>Called when no entry will refer to the slice, because it was not written or has been deleted.</summary>
    public void Forget(SliceId slice)
    {
        lock (_gate)
        {
            _slices.Remove(KeyOf(slice));
            _writing.Remove(slice);
        }
    }

    /// <summary>True while a slice whose id is not above the given one is being sent to the nodes.</summary>
    public bool AreWriting(SliceId upTo)
    {
        lock (_gate) return _writing.Any(slice => slice <= upTo);
    }

    /// <summary>
    /// True while an entry refers to the slice or may still do so; always false for slices of earlier epochs. If this returns
    /// false, and the slice is not live when that is checked afterwards, no entry will ever refer to the slice.
    /// </summary>
    public bool Contains(SliceId slice)
    {
        lock (_gate) return _slices.Contains(KeyOf(slice));
    }

    public List<SliceRef> Of(TrayId tray)
    {
        lock (_gate) return [.. _slices.GetViewBetween(KeyOf(tray[0]), KeyOf(tray.Last))];
    }

    /// <summary>The next durable slices, in the order of their ids.</summary>
    public SliceRef[] ListDurable(SliceId after, int countMax)
    {
        lock (_gate)
        {
            var later = _slices.GetViewBetween(KeyOf(after.Next()), KeyOf(SliceId.MaxValue));
            return [.. later.Where(slice => !_writing.Contains(slice.Id)).Take(countMax)];
        }
    }

    private static SliceRef KeyOf(SliceId slice) => new(slice, 0, 0);
}
