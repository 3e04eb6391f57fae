using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>One count of all trays: what they store, how safe they are, and which of them should change first.</summary>
/// <param name="isWhole">Whether a node answers and lacks nothing.</param>
internal sealed class TrayCensus(NodeMap map, TrayPlan plan, Predicate<string> isWhole)
{
    private const int DueMax = 1024;

    private readonly bool _isUneven = plan.IsUneven();
    private readonly HashSet<string> _whole = [.. map.Nodes.Select(node => node.Name).Where(isWhole.Invoke)];
    private readonly Dictionary<string, int> _trays = [];
    private readonly SortedDictionary<MoveReason, long> _dueBytes = [];

    /// <summary>The least urgent comes out first.</summary>
    private readonly PriorityQueue<DueTray, (int Reason, double Rank)> _due = new();

    public int Trays { get; private set; }

    public long CopiedBytes { get; private set; }

    public long CodedBytes { get; private set; }

    public long DiskBytes { get; private set; }

    /// <summary>Null without any content.</summary>
    public int? Survives { get; private set; }

    /// <inheritdoc cref="LayoutStatus.NeedsAbsentNodes"/>
    public bool NeedsAbsentNodes { get; private set; }

    /// <summary>The most urgent reason, and the content of the trays that have it.</summary>
    public (MoveReason Reason, long Bytes)? Work => _dueBytes.Count == 0 ? null : (_dueBytes.First().Key, _dueBytes.First().Value);

    /// <summary>The most urgent first.</summary>
    public IEnumerable<DueTray> Due => _due.UnorderedItems.OrderByDescending(item => item.Priority).Select(item => item.Element);

    /// <summary>Whether the node answered and lacked nothing when the count began.</summary>
    public bool IsWhole(string node) => _whole.Contains(node);

    public int TraysOn(string node) => _trays.GetValueOrDefault(node);

    /// <summary>Counts a tray.</summary>
    /// <param name="mayMove">It has a row, is closed, and is not being moved.</param>
    /// <returns>Why it should change, apart from balance and tidiness.</returns>
    public MoveReason? Add(Tray tray, long bytes, bool isCold, bool mayMove)
    {
        foreach (var node in tray.AllShards.Select(shard => shard.Node).Distinct()) _trays[node] = TraysOn(node) + 1;
        Trays++;
        var reason = plan.FindReason(tray, isCold);
        if (bytes == 0)
        {
            if (mayMove) Offer(new DueTray(tray, 0, isCold, MoveReason.Tidy), 0);
            return reason;
        }

        var survives = Count(tray, bytes);
        if (reason is { } due && due != MoveReason.Tidy) CountDue(due, bytes);
        if (!mayMove) return reason;

        if (reason is not null) Offer(new DueTray(tray, bytes, isCold, reason.Value), -survives);
        else if (plan.RankTierMove(tray, bytes) is { } rank) OfferToTier(new DueTray(tray, bytes, isCold, MoveReason.Balance), rank);
        else if (_isUneven) Offer(new DueTray(tray, bytes, isCold, MoveReason.Balance), plan.FillOf(tray));
        return reason;
    }

    /// <summary>Counts slices on the data members that stay there: those of checkpoints.</summary>
    public void AddFixed(Tray tray, long bytes)
    {
        CopiedBytes += bytes;
        DiskBytes += bytes * tray.Shards.Length;
    }

    private int Count(Tray tray, long bytes)
    {
        var protection = tray.Protection;
        if (protection.IsCoded) CodedBytes += bytes;
        else CopiedBytes += bytes;
        DiskBytes += bytes * protection.Width / protection.DataColumns;
        var survives = map.Survives(tray.Shards.Select(shard => shard.Node).Where(_whole.Contains), protection.DataColumns);
        Survives = Math.Min(Survives ?? survives, survives);
        NeedsAbsentNodes |= survives < 0 && tray.Shards.Count(shard => map[shard.Node].Answers) < protection.DataColumns;
        return survives;
    }

    private void CountDue(MoveReason reason, long bytes) => _dueBytes[reason] = _dueBytes.GetValueOrDefault(reason) + bytes;

    // Not all small trays will move: that depends on how full the SSD gets.
    private void OfferToTier(DueTray due, double rank)
    {
        if (!due.Tray.IsSmall) CountDue(due.Reason, due.Bytes);
        Offer(due, rank);
    }

    // Empty trays come first: they cost nothing, and may be all that keeps a node from leaving.
    private void Offer(DueTray tray, double rank)
    {
        _due.Enqueue(tray, (tray.Bytes == 0 ? 1 : -(int)tray.Reason, rank));
        if (_due.Count > DueMax) _due.Dequeue();
    }
}

internal sealed record DueTray(Tray Tray, long Bytes, bool IsCold, MoveReason Reason);
