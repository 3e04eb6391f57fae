using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>The daily work at the target of one volume: deletes what has expired, renews locks, and looks for damage.</summary>
/// <param name="noteLocks">Gets the end of the locks as soon as they are renewed. That costs money, and the rest may still fail.</param>
internal sealed class BackupCheck(VolumeBackup backup, BackupTask task, Action<DateTimeOffset> noteLocks)
{
    public static readonly TimeSpan Period = TimeSpan.FromDays(1);
    private static readonly TimeSpan RebuildPeriod = TimeSpan.FromDays(7);

    /// <summary>For so long at a time, the reading has memory for which a writer may be waiting.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(10);

    /// <summary>A directory that it may create and delete.</summary>
    private string Scratch => Path.Join(task.Directory, "check");

    /// <summary>A time in the future is from a clock that was wrong.</summary>
    public static bool IsDue(DateTimeOffset? last, TimeSpan period, DateTimeOffset now) => !(now - last < period) || last > now;

    /// <param name="depth">Anything but the daily one also rebuilds the rows.</param>
    public async Task<CheckOutcome> RunAsync(BackupInventory inventory, CheckDepth depth, CancellationToken cancellation)
    {
        var (now, times) = (task.Site.Time.GetUtcNow(), inventory.Point.Upkeep);
        var entry = task.Entry;
        var renews = BackupLocks.AreDue(times, entry, now);
        var listed = await inventory.CleanAsync(renews, cancellation);
        if (renews && BackupLocks.EndOf(entry, now) is { } end)
        {
            times = times with { LockedUntil = end };
            noteLocks(end);
        }

        // The sample of a day would seldom meet them.
        if (listed.Archived > 0)
        {
            throw new BackupException(
                BackupFault.Refused, $"{listed.Archived} objects in {entry.Place} are archived: {S3Failures.ArchiveAdvice}");
        }

        return await task.Site.Memory.CheckAsync(
            entry.Id, () => ReadAsync(inventory, listed, depth, times with { Checked = now }, cancellation), cancellation);
    }

    private async Task<CheckOutcome> ReadAsync(
        BackupInventory inventory, CheckResult listed, CheckDepth depth, UpkeepTimes times, CancellationToken cancellation)
    {
        var now = times.Checked!.Value;

        // Reading costs money in a bucket, whose provider checks its disks itself.
        var parts = depth == CheckDepth.All ? 1 : task.Entry.Place.IsBucket() ? 1000 : 30;
        inventory.InTurnAsync = some => task.Site.Memory.WriteAsync(task.Entry.Id, memory => ReadSomeAsync(some, memory), cancellation);
        var read = await inventory.ReadAsync(parts, now.ToUnixTimeSeconds() / TimeSpan.SecondsPerDay, cancellation);
        var damaged = listed.Damaged.Union(read.Damaged).ToList();
        var earlier = damaged.FindAll(id => !inventory.IsOfPresentChain(id));
        var rebuilds = damaged.Count == earlier.Count && (depth != CheckDepth.Daily || IsDue(times.Rebuilt, RebuildPeriod, now))
            && CanRebuild(inventory.Point);
        var last = inventory.Point.Chain.Last;
        if (rebuilds && await task.Site.Memory.RebuildAsync(() => RebuildAsync(last, cancellation), cancellation) is { } wrong)
            damaged.Add(wrong);
        return new CheckOutcome(times with { Rebuilt = rebuilds ? now : times.Rebuilt }, damaged, listed.Bytes, read.Bytes)
        {
            HasRebuilt = rebuilds,
            Earlier = earlier,
        };
    }

    private async Task<bool> ReadSomeAsync(Func<WriterMemory, Func<bool>, Task> read, WriterMemory memory)
    {
        var began = task.Site.Time.GetTimestamp();
        await read(memory, () => task.Site.Time.GetElapsedTime(began) < Turn);
        return true;
    }

    private bool CanRebuild(BackupPoint point) => point.Content.MissingBaseBytes == 0 && CatalogFiles.HasRoomFor(point, task.Directory);

    // Returns the object that a restore would fail for.
    private async Task<ObjectId?> RebuildAsync(ObjectId id, CancellationToken cancellation)
    {
        string? problem = null;
        CatalogFiles.Delete(Scratch);
        try
        {
            using var files = new CatalogFiles(Scratch);
            var search = await PointSearch.OpenAsync(backup, null, cancellation);
            if (search is null) return id;
            var point = await search.ReadAsync(id, cancellation);
            await using var slices = await point.OpenSlicesAsync(files.Open("catalog"), () => files.Open("newest"), cancellation);
            try
            {
                var rows = files.Open("rows");
                await point.RebuildAsync(slices, rows, cancellation);
                if (slices.Problem is null && point.CountUnlistedBytes(slices, rows) == 0) return null;
            }
            finally
            {
                problem = slices.Problem;
            }
        }
        catch (BackupException error) when (error.Fault == BackupFault.Damaged)
        {
            // Unless a pack of slices is to blame, a new chain is the cure.
        }
        finally
        {
            CatalogFiles.Delete(Scratch);
        }

        return (problem?.Split('/', 3) is [_, _, var name] ? ObjectId.Parse(name) : null) ?? id;
    }
}

internal enum CheckDepth
{
    Daily,

    /// <summary>Also rebuilds the rows.</summary>
    Rows,

    /// <summary>Also reads all packs of the present chain.</summary>
    All,
}

/// <param name="StoredBytes">Of all objects that stay.</param>
internal sealed record CheckOutcome(UpkeepTimes Times, IReadOnlyList<ObjectId> Damaged, long StoredBytes, long ReadBytes)
{
    public bool HasRebuilt { get; init; }

    /// <summary>The damaged objects that only ended chains need.</summary>
    public IReadOnlyList<ObjectId> Earlier { get; init; } = [];
}
