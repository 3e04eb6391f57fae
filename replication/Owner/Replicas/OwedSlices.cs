using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>A copy of a slice that a node lacks or has damaged.</summary>
public sealed record OwedCopy(string Node, SliceRef Slice);

/// <summary>A slice that one node lacks or has damaged.</summary>
/// <param name="Damaged">The node has a copy that does not match. The copy is kept until it is replaced.</param>
internal readonly record struct OwedSlice(SliceRef Slice, bool Damaged);

/// <summary>A number of slices, and their length together.</summary>
internal readonly record struct SliceTally(long Count, long Bytes)
{
    public static SliceTally operator +(SliceTally left, SliceTally right) => new(left.Count + right.Count, left.Bytes + right.Bytes);

    /// <summary>Never below zero.</summary>
    public static SliceTally operator -(SliceTally left, SliceTally right) =>
        new(Math.Max(0, left.Count - right.Count), Math.Max(0, left.Bytes - right.Bytes));

    public static SliceTally Of(List<SliceRef> slices) => new(slices.Count, slices.Sum(slice => (long)slice.Length));
}

/// <summary>A change of the ledger that has not been recorded in the rows yet.</summary>
internal readonly record struct OwedChange(string Node, SliceId Slice, bool Owed);

/// <summary>
/// The ledger of owed slices, which heal has to copy. It is kept in memory and recorded as rows a moment later. Changes that
/// are lost when the owner crashes are found again by comparing inventories.
/// </summary>
/// <remarks>
/// Any thread. The ledger of each node is bounded. What does not fit is only counted, and a comparison of the node's inventory adds it
/// when there is room.
/// </remarks>
internal sealed class OwedSlices(int perNodeMax = ReplicationOptions.DefaultOwedSlicesMax)
{
    private const int UnrecordedMax = 400_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<NodePeer, Ledger> _ledgers = [];
    private readonly Queue<OwedChange> _unrecorded = new();
    private volatile IReadOnlySet<SliceId>? _urgent;

    public int PerNodeMax => perNodeMax;

    /// <summary>Slices to copy before all others; null for none.</summary>
    public IReadOnlySet<SliceId>? Urgent
    {
        get => _urgent;
        set => _urgent = value;
    }

    /// <summary>Called with the node for which a slice was added. Must not block.</summary>
    public Action<NodePeer>? Added { get; set; }

    /// <summary>Counts a damaged copy once, however many reads and checks meet it before its repair.</summary>
    public void Add(NodePeer peer, SliceRef slice, bool damaged = false, bool recorded = false)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            var known = ledger.Owed.TryGetValue(slice.Id, out var before);
            if (damaged && !before.Damaged) peer.CountDamage();
            if (ledger.Owed.Count >= PerNodeMax && !known)
            {
                ledger.Refused += new SliceTally(1, slice.Length);
                return;
            }

            ledger.Owed[slice.Id] = new OwedSlice(slice, damaged || before.Damaged);
            if (ledger.Order.Add(slice.Id)) ledger.Bytes += slice.Length;
            if (!known && !recorded) Record(new OwedChange(peer.Node, slice.Id, true));
        }

        Added?.Invoke(peer);
    }

    public bool Remove(NodePeer peer, SliceId slice)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            if (!ledger.Owed.Remove(slice, out var owed)) return false;
            ledger.Order.Remove(slice);
            ledger.Bytes -= owed.Slice.Length;
            Record(new OwedChange(peer.Node, slice, false));
            return true;
        }
    }

    /// <summary>Only counts these slices, until a comparison finds them again. It would miss damaged copies, so those stay.</summary>
    /// <returns>True if that has made room.</returns>
    public bool Postpone(NodePeer peer, IEnumerable<SliceId> slices)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            var before = ledger.Owed.Count;
            foreach (var slice in slices)
            {
                if (!ledger.Owed.TryGetValue(slice, out var owed) || owed.Damaged) continue;
                Remove(peer, slice);
                ledger.Refused += new SliceTally(1, owed.Slice.Length);
            }

            return ledger.Owed.Count < before;
        }
    }

    /// <summary>Removes slices that were deleted from the ledgers of all nodes.</summary>
    public void Forget(ReadOnlySpan<SliceId> slices)
    {
        foreach (var slice in slices)
        {
            foreach (var peer in Debtors()) Remove(peer, slice);
        }
    }

    /// <summary>Removes the ledger of a node that has left.</summary>
    public void Forget(NodePeer peer)
    {
        SliceId[] slices;
        lock (_gate) slices = [.. LedgerOf(peer).Order];
        foreach (var slice in slices) Remove(peer, slice);
        lock (_gate) _ledgers.Remove(peer);
    }

    public bool Owes(NodePeer peer, SliceId slice)
    {
        lock (_gate) return _ledgers.TryGetValue(peer, out var ledger) && ledger.Owed.ContainsKey(slice);
    }

    /// <summary>With the slices that do not fit into the ledger. Their number is an estimate, but never a wrong zero.</summary>
    public long CountOf(NodePeer peer)
    {
        lock (_gate) return _ledgers.TryGetValue(peer, out var ledger) ? ledger.Count : 0;
    }

    /// <summary>Only of the ledger. It reduces the free space, and an estimate that is too high could cost the history.</summary>
    public long BytesOf(NodePeer peer)
    {
        lock (_gate) return _ledgers.TryGetValue(peer, out var ledger) ? ledger.Bytes : 0;
    }

    /// <summary>Of all that <see cref="CountOf"/> counts. For display.</summary>
    public long EstimateBytesOf(NodePeer peer)
    {
        lock (_gate) return _ledgers.TryGetValue(peer, out var ledger) ? ledger.Bytes + (ledger.Refused + ledger.Backlog).Bytes : 0;
    }

    /// <summary>How many more slices fit into the ledger.</summary>
    public int RoomOf(NodePeer peer)
    {
        lock (_gate) return perNodeMax - LedgerOf(peer).Owed.Count;
    }

    /// <summary>True when the node may lack a slice whose id is not above the given one.</summary>
    public bool OwesUpTo(NodePeer peer, SliceId last)
    {
        lock (_gate)
        {
            return _ledgers.TryGetValue(peer, out var ledger)
                && (ledger.IsIncomplete || ledger.Order.Count > 0 && ledger.Order.Min <= last);
        }
    }

    /// <summary>The copies in the ledgers.</summary>
    public List<OwedCopy> List()
    {
        lock (_gate)
            return [.. _ledgers.SelectMany(ledger => ledger.Value.Owed.Values.Select(owed => new OwedCopy(ledger.Key.Node, owed.Slice)))];
    }

    /// <summary>Number of owed copies for nodes that are up: of all slices, or only of the given ones.</summary>
    public long CountDeliverable(IReadOnlySet<SliceId>? only)
    {
        lock (_gate)
        {
            return _ledgers.Where(ledger => ledger.Key.IsUp)
                .Sum(ledger => only is null ? ledger.Value.Count : ledger.Value.Owed.Keys.Count(only.Contains));
        }
    }

    /// <summary>Returns the next owed slices in the order of their ids. After the last come the first again.</summary>
    public List<OwedSlice> Peek(NodePeer peer, int countMax, SliceId after)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            var ids = ledger.Order.GetViewBetween(after.Next(), SliceId.MaxValue).Concat(ledger.Order.GetViewBetween(default, after));
            if (Urgent is { } urgent && ids.Any(urgent.Contains)) ids = ids.Where(urgent.Contains);

            var next = new List<OwedSlice>();
            foreach (var id in ids.TakeWhile(_ => next.Count < countMax)) next.Add(ledger.Owed[id]);
            return next;
        }
    }

    /// <summary>True when a slice has not fitted since the last comparison began.</summary>
    public bool HasOverflowed(NodePeer peer)
    {
        lock (_gate) return LedgerOf(peer).Refused.Count > 0;
    }

    /// <summary>The comparison will find all slices that have not fitted so far.</summary>
    public void BeginComparison(NodePeer peer)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            (ledger.HasBacklog, ledger.Backlog, ledger.Refused) = (ledger.IsIncomplete, ledger.Backlog + ledger.Refused, default);
        }
    }

    /// <param name="backlog">What the comparison has still to add; null when it has ended.</param>
    public void SetBacklog(NodePeer peer, SliceTally? backlog)
    {
        lock (_gate)
        {
            var ledger = LedgerOf(peer);
            (ledger.HasBacklog, ledger.Backlog) = (backlog is not null, backlog ?? default);
        }
    }

    /// <summary>Takes the next changes to write to the rows, in the order in which they happened.</summary>
    public List<OwedChange> TakeUnrecorded(int countMax)
    {
        lock (_gate)
        {
            var changes = new List<OwedChange>();
            while (changes.Count < countMax && _unrecorded.TryDequeue(out var change)) changes.Add(change);
            return changes;
        }
    }

    private NodePeer[] Debtors()
    {
        lock (_gate) return [.. _ledgers.Keys];
    }

    private Ledger LedgerOf(NodePeer peer)
    {
        if (!_ledgers.TryGetValue(peer, out var ledger)) _ledgers[peer] = ledger = new Ledger();
        return ledger;
    }

    // A missing or extra row does little harm: heal checks every slice against the live ones.
    private void Record(OwedChange change)
    {
        if (_unrecorded.Count < UnrecordedMax) _unrecorded.Enqueue(change);
    }

    private sealed class Ledger
    {
        public Dictionary<SliceId, OwedSlice> Owed { get; } = [];

        public SortedSet<SliceId> Order { get; } = [];

        public long Bytes { get; set; }

        public SliceTally Refused { get; set; }

        public SliceTally Backlog { get; set; }

        public bool HasBacklog { get; set; }

        public bool IsIncomplete => HasBacklog || Refused.Count > 0;

        public long Count => Owed.Count + Refused.Count + (HasBacklog ? Math.Max(1, Backlog.Count) : 0);
    }
}
