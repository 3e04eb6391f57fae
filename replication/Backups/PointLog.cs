using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// The points of one writer: claims the target, finds the chains there, and adds points. No lock is needed: a writer announces itself
/// before it reads, and looks for a higher one after each point. So of two writers, at least one sees the other.
/// </summary>
/// <remarks>One caller at a time. After a failure it must not be used again.</remarks>
internal sealed class PointLog(
    VolumeBackup backup, WriterId writer, Catalog catalog, PackWriter packs, BackupOptions options, TimeProvider time)
{
    private List<BackupChain> _kept = [];
    private BackupOptions _options = options;
    private long _startAge;
    private long _startedAt;
    private long _seenAt;

    /// <summary>Unlike <see cref="Tip"/>, it stays when its chain ends.</summary>
    private ObjectId? _last;

    /// <summary>Null before the first point of the volume.</summary>
    public BackupPoint? Tip { get; private set; }

    /// <summary>The tip's chain cannot be read in full, so its objects are not all known.</summary>
    public bool IsTipDamaged { get; private set; }

    /// <summary>At the start, points were missing or damaged. The packs that came with them may be missing too.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Since the target was last seen to have the tip.</summary>
    public TimeSpan Unseen => time.GetElapsedTime(_seenAt);

    /// <summary>Some chain is kept only for a time.</summary>
    public bool HasReplacedChains => _kept.Exists(chain => chain.ReplacedAge is not null);

    public UpkeepTimes Upkeep { get; set; }

    /// <inheritdoc cref="BackupWriter.Pinned"/>
    public ObjectId? Pinned { get; set; }

    public RetentionPolicy Policy => _options.Retention;

    public long Age => _startAge + (long)time.GetElapsedTime(_startedAt).TotalSeconds;

    /// <summary>Loads the catalog of the highest point, and returns the checkpoint of its chain if that can be continued.</summary>
    public async Task<Checkpoint?> StartAsync(CancellationToken cancellation)
    {
        await backup.ClaimAsync(writer, cancellation);
        var listed = await backup.ListPointsAsync(null, cancellation).Select(point => point.Id).ToListAsync(cancellation);
        if (listed is [.., var highest] && highest.Writer.IsAbove(writer)) throw Superseded();
        _startedAt = time.GetTimestamp();
        if (await StoredChain.FindTipAsync(backup, listed, cancellation) is not { Point: { } tip } stored)
        {
            catalog.Clear();
            KeepUnreadable(listed);
            return null;
        }

        var chain = await StoredChain.ReadAsync(backup, stored, listed, cancellation);
        catalog.Revert(cancellation);
        IsTipDamaged = await chain.LoadCatalogAsync(catalog, cancellation) is not null || chain.Base is null;
        (Tip, Upkeep, _kept) = (tip, tip.Upkeep, [.. tip.Kept]);
        _last = tip.Id;
        HasGap = IsTipDamaged || _kept is [.., var before] && !listed.Contains(before.Last);
        await KeepPinnedAsync(tip, cancellation);
        _options = _options with { Retention = Policy.Continue(tip.Retention) };
        _startedAt = time.GetTimestamp();
        _startAge = tip.Age + (long)Math.Clamp((time.GetUtcNow() - tip.WrittenAt).TotalSeconds, 0, _options.ClockStepMax.TotalSeconds);
        return IsTipDamaged ? null : chain.Base;
    }

    /// <summary>Adds the tip's chain to the kept ones. To be called while the catalog still has its objects.</summary>
    public async Task EndChainAsync(CancellationToken cancellation)
    {
        if (Tip is null) return;
        var summary = IsTipDamaged ? null : await ChainSummary.WriteAsync(catalog.Objects, packs, cancellation);
        if (Retention.FindMerge(_kept, _options) is { } at) await MergeAsync(at, cancellation);
        _kept.Add(Tip.Chain with { Summary = summary });
        (Tip, IsTipDamaged) = (null, false);
    }

    /// <summary>
    /// Stores all packs and then the point. When it returns, the point may be reported, and what it lacks may be deleted.
    /// </summary>
    /// <exception cref="BackupException">Among others: a higher writer has begun.</exception>
    public async Task<BackupPoint> AddAsync(PointDraft draft, CancellationToken cancellation)
    {
        var (stored, id, age) = (await packs.FlushAsync(cancellation), packs.NextId(), Age);
        var chain = Tip?.Chain ?? new BackupChain { First = id, Last = id, Points = 0, Began = draft.Time };
        chain = Retention.Extend(chain, _kept, id, draft.Time, draft.Content.IsWhole()) with
        {
            JournalBytes = chain.JournalBytes + draft.JournalBytes,
            ChangedAge = chain.ChangedAge ?? (draft.ChangesSlices ? age : null),
        };
        _kept = Retention.Apply(_kept, chain, draft.Content.IsWhole(), age, Pinned, _options);
        var point = new BackupPoint
        {
            Format = draft.Content.LeavesOut ? BackupPoint.FormatNow : 1,
            Volume = draft.Label.Volume,
            Secret = draft.Label.Secret,
            Previous = Tip?.Id,
            Base = Tip is null ? draft.Base!.ToPayload() : null,
            Position = draft.Position,
            Rows = draft.Rows,
            Time = draft.Time,
            Content = draft.Content,
            Journal = draft.Journal,
            Catalog = draft.Catalog,
            Packs = stored,
            Chain = chain,
            Kept = [.. _kept],
            WrittenAt = time.GetUtcNow(),
            Age = age,
            Upkeep = Upkeep,
            Retention = Policy,
        };
        catalog.Reach(Tip = point, await backup.PutPointAsync(point, cancellation));
        await ListAroundAsync(id, cancellation);
        return point;
    }

    /// <summary>Returns if the target still has the tip, and no higher writer.</summary>
    public async Task ConfirmAsync(CancellationToken cancellation)
    {
        var id = Tip!.Id;
        if (await backup.ReadPointAsync(id, cancellation) is { Point: null }) throw Missing(id);
        if (await backup.ListPointsAsync(id, cancellation).AnyAsync(point => point.Id.Writer.IsAbove(writer), cancellation))
            throw Superseded();
        _seenAt = time.GetTimestamp();
    }

    // A copy of the target, or a snapshot of it, has the same marker and lacks the latest points. One listing shows that too.
    private async Task ListAroundAsync(ObjectId id, CancellationToken cancellation)
    {
        var before = _last ?? id;
        var isFound = false;
        await foreach (var (listed, _) in backup.ListPointsAsync(before with { Number = before.Number - 1 }, cancellation))
        {
            if (listed > id) throw Superseded();
            isFound |= listed == before;
        }

        if (!isFound) throw Missing(before);
        _last = id;
        _seenAt = time.GetTimestamp();
    }

    private async Task MergeAsync(int at, CancellationToken cancellation)
    {
        var objects = new ObjectSizes();
        var isKnown = await ChainSummary.ReadAsync(backup, _kept[at], objects, cancellation)
            && await ChainSummary.ReadAsync(backup, _kept[at + 1], objects, cancellation);
        _kept[at] = Retention.Merge(
            _kept[at], _kept[at + 1], isKnown ? await ChainSummary.WriteAsync(objects.All, packs, cancellation) : null);
        _kept.RemoveAt(at + 1);
    }

    // The old site may have let the chain expire after the restore, or an intruder may have left it out. Without a summary, all objects up
    // to it stay. Their locks were not renewed meanwhile.
    private async Task KeepPinnedAsync(BackupPoint tip, CancellationToken cancellation)
    {
        if (Pinned is not { } id || id >= tip.Chain.First || _kept.Exists(chain => chain.Contains(id))) return;
        if (await backup.ReadPointAsync(id, cancellation) is not { Point: { } pinned }) return;
        _kept.Insert(_kept.Count(chain => chain.Last < id), pinned.Chain with { Month = 0, Summary = null });
        Upkeep = Upkeep with { LockedUntil = null };
    }

    private BackupException Missing(ObjectId point) =>
        BackupException.Damaged(backup.NameOfPoint(point), "is missing or damaged, and is sent again");

    private BackupException Superseded() => new(
        BackupFault.Superseded, $"another cluster, or a later owner of the volume, has taken over the backup in {backup.Target.Location}");

    // Nothing says what such points need. It all stays as long as a chain would.
    private void KeepUnreadable(List<ObjectId> listed)
    {
        if (listed.FindAll(id => id.Number != 0) is [var first, ..] points)
            _kept = [new BackupChain { First = first, Last = points[^1], Points = points.Count, Began = time.GetUtcNow() }];
    }
}

/// <summary>What a restore needs beside the volume's own data.</summary>
/// <param name="Volume">Its name.</param>
/// <param name="Secret">Of the cluster.</param>
public sealed record BackupLabel(string Volume, byte[] Secret);

/// <summary>The members of a <see cref="BackupPoint"/> that describe the volume.</summary>
internal sealed record PointDraft(BackupLabel Label, AppliedPosition Position, RowSum Rows, DateTimeOffset Time, PointContent Content)
{
    public Checkpoint? Base { get; init; }

    public IReadOnlyList<FramePlace> Journal { get; init; } = [];

    public long JournalBytes { get; init; }

    public IReadOnlyList<FramePlace> Catalog { get; init; } = [];

    public bool ChangesSlices { get; init; }
}
