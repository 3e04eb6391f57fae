using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// Sends one volume to one backup: the journal up to a goal, then the slices that the goal needs, and a point each period.
/// </summary>
/// <remarks>
/// One call at a time. Any exception ends the writer. A new one then begins from what the target has, so nothing needs to be undone.
/// </remarks>
public sealed class BackupWriter : IDisposable
{
    /// <summary>Before a goal is whole, later changes may take one of so many parts of the link.</summary>
    private const int LaterShare = 4;

    /// <summary>How often a volume without changes asks a bucket whether it still has the backup. Requests cost money.</summary>
    private static readonly TimeSpan ConfirmPeriod = TimeSpan.FromMinutes(15);

    private readonly VolumeBackup _backup;
    private readonly IBackupSource _source;
    private readonly BackupLabel _label;
    private readonly BackupOptions _options;
    private readonly TimeProvider _time;
    private readonly Catalog _catalog;
    private readonly PackWriter _packs;
    private readonly CatalogWriter _catalogFrames;
    private readonly Backlog _backlog;
    private readonly LeftOutSlices _leftOut;
    private readonly JournalSender _journal;
    private readonly SliceSender _slices;
    private readonly ChangeWatch _changes;
    private readonly PointLog _points;
    private readonly HashSet<ObjectId> _damaged = [];

    /// <summary>Null if the next point must begin a chain.</summary>
    private ChainStart? _base;

    /// <summary>With its hold. Null when all is sent, or a new one is needed.</summary>
    private (Goal Goal, ISliceHold Hold)? _round;

    private (long Added, long Sent) _lastWhole;
    private long _countedChanges;
    private bool _needsScan;

    /// <summary>The most room that the target was seen to have during this chain.</summary>
    private long _roomBytesMax;

    /// <param name="cache">Rows for the catalog, which nobody else uses. They may be those of an earlier writer of this backup.</param>
    public BackupWriter(
        VolumeBackup backup, WriterId id, IBackupSource source, BackupLabel label, IRowStore cache, BackupOptions options,
        TimeProvider time)
    {
        (_backup, _source, _label, _options, _time) = (backup, source, label, options, time);
        _catalog = new Catalog(cache) { ComparesChecksums = options.Rules.ComparesChecksums };
        _packs = new PackWriter(backup, id, options);
        _catalogFrames = new CatalogWriter(_packs);
        _backlog = new Backlog(source, _catalog, options.Rules);
        _leftOut = new LeftOutSlices(source, _catalog, _backlog, _catalogFrames, _packs, options);
        _journal = new JournalSender(source, _packs, _backlog, _leftOut, options.Rules);
        _slices = new SliceSender(source, _packs, _catalog, _backlog, _catalogFrames);
        _changes = new ChangeWatch(source);
        _points = new PointLog(backup, id, _catalog, _packs, options, time);
    }

    /// <summary>The last point; null before the first. It is stored, but only a step that returns shows that it will stay.</summary>
    public BackupPoint? Tip => _points.Tip;

    /// <summary>The backup has everything that was acknowledged before this time; null if it has no whole point.</summary>
    public DateTimeOffset? CompleteAt { get; private set; }

    /// <summary>The bytes of all packs so far.</summary>
    public long SentBytes => _packs.SentBytes;

    /// <summary>Goes into the next point.</summary>
    public UpkeepTimes Upkeep { get => _points.Upkeep; set => _points.Upkeep = value; }

    /// <summary>
    /// The point from which the volume was restored, for as long as that may be the only good copy of some content. Its chain does not
    /// expire, and its locks are renewed. To be set before the start.
    /// </summary>
    public ObjectId? Pinned { get => _points.Pinned; set => _points.Pinned = value; }

    /// <summary>A shorter time of retention would let a chain expire.</summary>
    public bool HasReplacedChains => _points.HasReplacedChains;

    /// <summary>For the next step.</summary>
    public WriterMemory Memory { get => _packs.Memory; set => _packs.Memory = value; }

    /// <summary>Once it has started: that of the options, or more if the backup keeps more.</summary>
    public RetentionPolicy Retention => _points.Policy;

    private bool IsDirectory => _backup.Target is DirectoryTarget;

    public async Task StartAsync(CancellationToken cancellation)
    {
        _base = await _points.StartAsync(cancellation) is { } manifest ? new ChainStart(manifest) : null;
        if (Tip is not null && (_points.HasGap || IsDirectory)) await CompareObjectsAsync(cancellation);
        _needsScan = Tip?.Content is { } content && content.UnsentBytes() + content.LostBytes > 0;
        if (!_needsScan) _catalog.Clear(CatalogRows.WantedKind);
        CompleteAt = Tip?.Kept.Concat(_base is null ? [] : [Tip.Chain]).Select(chain => chain.WholeTo)
            .LastOrDefault(to => to is not null);
    }

    /// <summary>Works for about one period at most. If nothing has changed, it only looks now and then for its last point.</summary>
    /// <param name="mode">What may keep it from taking the present as its goal.</param>
    /// <returns>True if more can be sent at once. Otherwise the next step is due after a period.</returns>
    public async Task<bool> StepAsync(StepMode mode, CancellationToken cancellation)
    {
        var began = _time.GetTimestamp();
        if (mode == StepMode.MakingRoom) _base = null;
        if (WantsGoal(mode) && !await TakeGoalAsync(mode, cancellation)) return false;
        var (goal, hold) = _round!.Value;
        var outcome = await SendSlicesAsync(
            goal, hold, () => _packs.UsesReserve || _time.GetElapsedTime(began) < _options.Period, cancellation);
        var content = _backlog.Count(goal, _base!.FindMissing(_catalog)) with { LeavesOut = _leftOut.IsUsed };
        await AddPointAsync(goal, content, cancellation);
        if (content.MissingBaseBytes > 0 && outcome is SendOutcome.Gone or SendOutcome.Lost) _base = null;
        if (content.IsWhole()) (CompleteAt, _lastWhole) = (goal.Time, (_backlog.AddedBytes, _slices.SentBytes));
        if (content.UnsentBytes() == 0 || outcome == SendOutcome.Gone) EndRound();
        return content.UnsentBytes() > 0 && outcome != SendOutcome.Unavailable;
    }

    /// <summary>
    /// Repeats the last point, which lets chains expire also if the target has no room for a pack. Returns what the backup needs from then
    /// on; null while that is unknown.
    /// </summary>
    public async Task<BackupInventory?> TakeInventoryAsync(CancellationToken cancellation)
    {
        if (Tip is not { } tip || _points.IsTipDamaged || _damaged.Count > 0) return null;
        var point = await _points.AddAsync(new PointDraft(_label, tip.Position, tip.Rows, tip.Time, tip.Content), cancellation);
        return new BackupInventory(_backup, point, _catalog.ReadSizes(), _options.Rules);
    }

    /// <summary>
    /// A check has found these objects missing or damaged. If the chain needs one, the next step begins another without them.
    /// </summary>
    public void NoteDamage(IEnumerable<ObjectId> objects)
    {
        _damaged.UnionWith(objects.Where(id => _catalog.SizeOf(id) > 0));
        if (_damaged.Count > 0) _base = null;
    }

    public void Dispose()
    {
        EndRound();
        _leftOut.Dispose();
        _packs.Dispose();
        if (!_options.Rules.ForgetsUnnamedPacks && Tip is { } tip) _catalog.Reach(tip, 1);
    }

    // A directory that is back may be a copy, made while it was written. A new chain must not inherit a pack that this lacks.
    private async Task CompareObjectsAsync(CancellationToken cancellation)
    {
        var stored = new ObjectSizes();
        await foreach (var (id, one) in _backup.ListPointsAsync(null, cancellation).Concat(_backup.ListPacksAsync(cancellation)))
            stored[id] = (int)Math.Min(one.Bytes, int.MaxValue);
        NoteDamage([.. _catalog.Objects.Where(one => stored[one.Id] != one.Bytes).Select(one => one.Id)]);
    }

    private bool WantsGoal(StepMode mode) =>
        _round is not { Hold.IsLost: false } || _base is null
        || Tip!.Content.MissingBaseBytes == 0
        && (mode == StepMode.Latest || Tip.Content.IsWhole()
            || (_backlog.AddedBytes - _lastWhole.Added) * LaterShare <= _slices.SentBytes - _lastWhole.Sent);

    // False if the backup has the present already.
    private async Task<bool> TakeGoalAsync(StepMode mode, CancellationToken cancellation)
    {
        EndRound();
        var hold = _source.Hold();
        try
        {
            if (_needsScan && _base is not null) _backlog.Rescan(cancellation);
            _needsScan = false;
            var goal = await ReadGoalAsync(cancellation);
            if (mode != StepMode.Daily && await IsAtRestAsync(goal, cancellation))
            {
                if (mode == StepMode.Latest || IsDirectory || _points.Unseen >= ConfirmPeriod) await _points.ConfirmAsync(cancellation);
                CompleteAt = goal.Time;
                return false;
            }

            goal = mode == StepMode.MakingRoom ? await ReplaceChainAsync(cancellation) : await FollowJournalAsync(goal, cancellation);
            _changes.NoteSent(goal);
            await _packs.SeparateAsync(cancellation);
            _round = (goal, hold);
            return true;
        }
        finally
        {
            _leftOut.Dispose();
            if (_round is null) hold.Dispose();
        }
    }

    private async Task<Goal> ReadGoalAsync(CancellationToken cancellation)
    {
        var goal = _leftOut.ReadGoal(_time.GetUtcNow());
        return await _source.ConfirmAsync(cancellation)
            ? goal
            : throw new BackupException(BackupFault.Unreachable, "the volume has no majority of its nodes");
    }

    private async Task<Goal> FollowJournalAsync(Goal goal, CancellationToken cancellation)
    {
        if (await HasRoomHalvedAsync(cancellation) || IsChainDue(goal)
            || !await _journal.TrySendAsync(Tip!.Position, goal.Position, cancellation) || _leftOut.NeedsChain)
        {
            goal = await BeginChainAsync(cancellation);
        }

        _backlog.Reach(goal);
        return goal;
    }

    // Only a replaced chain can expire. So when the target is full, little of what was overwritten may be in the present one.
    private async Task<bool> HasRoomHalvedAsync(CancellationToken cancellation)
    {
        if (await _backup.Target.FindRoomAsync(cancellation) is not { } room) return false;
        _roomBytesMax = Math.Max(_roomBytesMax, room.Bytes);
        return room.Bytes < _roomBytesMax / 2 && _roomBytesMax > 2L * _options.PackBytes
            && Tip is { Chain.ChangedAge: not null } tip && tip.Content.IsWhole();
    }

    // The reserve is lent to a chain that becomes whole with it, and only if the expiry of the present one will give back more.
    private async Task<Goal> ReplaceChainAsync(CancellationToken cancellation)
    {
        var room = await _backup.Target.FindRoomAsync(cancellation);
        var named = _catalog.Objects.Sum(stored => (long)stored.Bytes);
        var added = _packs.AddedBytes;
        _packs.UsesReserve = true;
        var goal = await BeginChainAsync(cancellation);
        _backlog.Reach(goal);
        var lacking = _backlog.Count(goal, _base!.FindMissing(_catalog));
        var cost = _packs.AddedBytes - added + lacking.MissingBaseBytes + lacking.MissingBytes;
        var gain = named - _catalog.Objects.Sum(stored => (long)stored.Bytes);
        var fits = room is var (bytes, reserve) && cost < Math.Min(bytes, _options.PackBytes) + reserve;
        _packs.UsesReserve = fits && gain > cost + _options.WasteBytesMin;
        return goal;
    }

    private async Task<bool> IsAtRestAsync(Goal goal, CancellationToken cancellation) =>
        _base is not null && Tip!.Content.UnsentBytes() == 0 && !await _changes.HasChangedAsync(goal, cancellation);

    private bool IsChainDue(Goal goal) =>
        _base is null || Tip!.Chain is var chain && (chain.Points >= _options.ChainPointsMax
            || _points.Age - chain.ChangedAge > _options.ChainAgeMax.TotalSeconds
            || chain.JournalBytes > Math.Max(_options.ChainJournalBytesMin, _base.Manifest.Bytes)
            && goal.Checkpoints is [.., var newest] && newest.Position.Index > _base.Manifest.Position.Index);

    private async Task<Goal> BeginChainAsync(CancellationToken cancellation)
    {
        await _points.EndChainAsync(cancellation);
        _roomBytesMax = 0;
        foreach (var isNew in (bool[])[false, true])
        {
            _leftOut.Dispose();
            _catalog.Apply();
            _base = await ChainStart.ChooseAsync(_source, isNew, cancellation);
            new Inheritance(_catalog, _backlog, _options).Run(_base.Slices, _damaged, cancellation);
            var goal = await ReadGoalAsync(cancellation);
            if (!await _journal.TrySendAsync(_base.Manifest.Position, goal.Position, cancellation)) continue;
            _leftOut.Survey(cancellation);
            _leftOut.Dispose();
            _catalog.Apply();
            _catalogFrames.Clear();
            foreach (var stored in _catalog.Objects) await _catalogFrames.AddAsync(stored, cancellation);
            foreach (var placed in _catalog.Placed) await _catalogFrames.AddAsync(placed, cancellation);
            _damaged.Clear();

            // The journal since the base is mostly that of the chain before. It is no reason to end this one too.
            (_countedChanges, _lastWhole) = (_backlog.Changes + _slices.Repacked, (_backlog.AddedBytes, _slices.SentBytes));
            return goal;
        }

        throw new BackupException(BackupFault.Unreachable, "the journal of the volume cannot be read from its nodes");
    }

    // The checkpoint first, because nothing can be read without it, and the history last.
    private async Task<SendOutcome> SendSlicesAsync(Goal goal, ISliceHold hold, Func<bool> hasTime, CancellationToken cancellation)
    {
        var (narrowedAt, worst, sent) = (-1L, SendOutcome.Sent, _slices.SentBytes);
        Func<IEnumerable<WantedSlice>>[] parts =
        [
            () => _base!.FindMissing(_catalog).Select(slice => new WantedSlice(slice, 0)),
            () => _backlog.Read(goal, areRequired: true),
            () => _packs.UsesReserve ? [] : _backlog.Read(goal, areRequired: false),
        ];
        Narrow();
        foreach (var (at, part) in parts.Index())
        {
            var outcome = await _slices.SendAsync(part(), hold, () => Narrow() && hasTime(), cancellation);
            if (at == 0 && outcome != SendOutcome.Sent) return outcome;
            worst = outcome > worst ? outcome : worst;
            if (worst == SendOutcome.Gone || !hasTime() && _slices.SentBytes != sent) break;
        }

        return worst == SendOutcome.Lost ? SendOutcome.Sent : worst;

        // Once for each pack.
        bool Narrow()
        {
            if (narrowedAt != (narrowedAt = _packs.SentBytes)) hold.Narrow(FindUnsent);
            return true;
        }
    }

    private SliceRef? FindUnsent(SliceId id) =>
        _base!.Slices.TryGetValue(id, out var slice) && _catalog.Find(slice) is null ? slice : _catalog.FindWanted(id)?.Slice;

    private async Task AddPointAsync(Goal goal, PointContent content, CancellationToken cancellation)
    {
        // Without a point, the next cleaning returns the reserve.
        if (_packs.UsesReserve && !content.IsWhole())
            throw new BackupException(BackupFault.Unreachable, "the content of the volume cannot be read from its nodes");
        var (journal, journalBytes) = _journal.Take();
        await _points.AddAsync(
            new PointDraft(_label, goal.Position, goal.Rows, goal.Time, content)
            {
                Base = _base!.Manifest,
                Journal = journal,
                JournalBytes = journalBytes,
                Catalog = await _catalogFrames.FinishAsync(cancellation),
                ChangesSlices = _backlog.Changes + _slices.Repacked != _countedChanges,
            },
            cancellation);
        _packs.UsesReserve = false;
        _countedChanges = _backlog.Changes + _slices.Repacked;
    }

    private void EndRound()
    {
        _round?.Hold.Dispose();
        _round = null;
    }
}

public enum StepMode
{
    /// <summary>It stays with a goal that is not whole, unless later changes take a small share of the link.</summary>
    Usual,

    /// <summary>
    /// Somebody waits for the present, and may then take the disk away. So the target is asked also if nothing has changed.
    /// </summary>
    Latest,

    /// <summary>It also sends what the store has changed by itself.</summary>
    Daily,

    /// <summary>The target was full. It begins a chain, for which the present one can expire with all that only this needs.</summary>
    MakingRoom,
}
