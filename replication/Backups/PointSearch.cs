using System.Globalization;

namespace Gateway.Replication.Backups;

/// <summary>Finds the points of a volume for a reader. It never writes. Failures throw <see cref="BackupException"/>.</summary>
public sealed class PointSearch
{
    /// <summary>An advised time has whole seconds, so it is rounded up.</summary>
    private static readonly TimeSpan AdviceStep = TimeSpan.FromSeconds(1);

    private readonly List<ObjectId> _listed;
    private readonly StoredPoint _head;
    private readonly DateTimeOffset? _at;
    private readonly List<string> _warnings = [];

    private PointSearch(VolumeBackup backup, List<ObjectId> listed, StoredPoint head, DateTimeOffset? at)
    {
        (Backup, _listed, _head, _at) = (backup, listed, head, at);
        foreach (var id in listed.Where(id => id.Number != 0 && id > head.Id).TakeLast(1)) NoteSkipped(id);
    }

    public VolumeBackup Backup { get; }

    /// <summary>The highest point that can be read.</summary>
    public BackupPoint Head => _head.Point!;

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<BackupChain> Chains => [.. Head.Kept, Head.Chain];

    /// <summary>Names the damaged points that were passed over.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>No later point can change what is found.</summary>
    internal bool IsOfTime => _at is not null;

    /// <summary>Null if the volume has no point yet.</summary>
    /// <param name="at">
    /// Null for the latest. Otherwise later states are not wanted. A target with versions knows when it got each point, and later ones are
    /// then not even read, because an intruder may have forged them.
    /// </param>
    public static async Task<PointSearch?> OpenAsync(VolumeBackup backup, DateTimeOffset? at, CancellationToken cancellation)
    {
        var (all, early) = (new List<ObjectId>(), new List<ObjectId>());
        await foreach (var (id, stored) in backup.ListPointsAsync(null, cancellation).Where(point => point.Id.Number != 0))
        {
            all.Add(id);
            if (stored.StoredAt <= at) early.Add(id);
        }

        // A bucket that was filled from a disk got all points later.
        var listed = early.Count > 0 ? early : all;
        if (await StoredChain.FindTipAsync(backup, listed, cancellation) is { } head) return new PointSearch(backup, listed, head, at);
        return listed is [.., var last] ? throw BackupException.Damaged(backup.NameOfPoint(last), "is damaged, like all before it") : null;
    }

    /// <summary>The latest whole point up to the time; null if there is none.</summary>
    /// <param name="mayBePartial">Any point will do whose names can be read.</param>
    public async Task<FoundPoint?> FindAsync(bool mayBePartial, CancellationToken cancellation)
    {
        if ((Fits(Head, mayBePartial) ? _head : await FindEarlierAsync(mayBePartial, cancellation)) is not { } tip) return null;
        var chain = await StoredChain.ReadAsync(Backup, tip, _listed, cancellation);

        // No time could be advised that leads to an intact point of the same second.
        if (chain is { Damaged: { } damaged, Base: not null }
            && chain.Points.LastOrDefault(one => one.Id < damaged && Fits(one.Point!, mayBePartial)) is { Point: { } intact } before
            && chain.Tip.Time - intact.Time <= AdviceStep)
        {
            NoteSkipped(damaged);
            return await ReadChainAsync(before, cancellation);
        }

        return Require(chain);
    }

    /// <summary>Exactly this point.</summary>
    public async Task<FoundPoint> ReadAsync(ObjectId id, CancellationToken cancellation) =>
        await Backup.ReadPointAsync(id, cancellation) is { Point: not null } stored
            ? await ReadChainAsync(stored, cancellation)
            : throw BackupException.Damaged(Backup.NameOfPoint(id), "is missing or damaged");

    /// <summary>The chain of the highest point, whatever it lacks.</summary>
    internal Task<StoredChain> ReadHeadAsync(CancellationToken cancellation) => StoredChain.ReadAsync(Backup, _head, _listed, cancellation);

    /// <summary>What a user can do about damage that a point depends on.</summary>
    /// <param name="first">The first point that depends on it.</param>
    internal static string Advise(StoredChain chain, ObjectId first) =>
        chain.Points.Where(point => point.Id < first && point.Point!.Content.IsWhole()).Select(point => (DateTimeOffset?)point.Point!.Time)
            .Prepend(chain.Tip.Kept.Select(kept => kept.WholeTo).LastOrDefault(to => to is not null)).Last() is { } time
            ? string.Create(CultureInfo.InvariantCulture, $"; try --at {time.UtcDateTime + AdviceStep:yyyy-MM-ddTHH:mm:ss}Z")
            : "";

    internal bool Fits(BackupPoint point, bool mayBePartial) =>
        !(point.Time > _at) && (mayBePartial ? point.Content.MissingBaseBytes == 0 : point.Content.IsWhole());

    private void NoteSkipped(ObjectId id)
    {
        if (_warnings.Count == 0)
            _warnings.Add($"{Backup.NameOfPoint(id)} in the backup is missing or damaged, so an earlier point is used.");
    }

    // Forged chains may overlap, and must not have a point read more than once.
    private async Task<StoredPoint?> FindEarlierAsync(bool mayBePartial, CancellationToken cancellation)
    {
        ObjectId? later = null;
        foreach (var chain in Chains.Reverse())
        {
            if (chain.First > chain.Last || chain.Last >= later) continue;
            later = chain.First;
            if ((mayBePartial ? chain.Began : chain.WholeFrom) is { } from && !(from > _at)
                && await FindInAsync(chain, mayBePartial, cancellation) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    // A point that the next one does not name has arrived late from a replaced writer, and its packs may be deleted.
    private async Task<StoredPoint?> FindInAsync(BackupChain chain, bool mayBePartial, CancellationToken cancellation)
    {
        ObjectId? expected = chain.Last;
        var ids = _listed.Where(id => id >= chain.First && id <= chain.Last).Reverse();
        await foreach (var stored in Backup.ReadPointsAsync(ids, cancellation))
        {
            if (stored.Id > expected) continue;
            if (stored.Point is null || stored.Id < expected) NoteSkipped(expected ?? stored.Id);
            if (stored.Point is { } point && Fits(point, mayBePartial)) return stored;
            expected = stored.Point?.Previous;
        }

        if (expected is { } missing) NoteSkipped(missing);
        return null;
    }

    private async Task<FoundPoint> ReadChainAsync(StoredPoint tip, CancellationToken cancellation) =>
        Require(await StoredChain.ReadAsync(Backup, tip, _listed, cancellation));

    private FoundPoint Require(StoredChain chain) =>
        (chain.Damaged ?? (chain.Base is null ? chain.Points[0].Id : null)) is { } damaged
            ? throw BackupException.Damaged(Backup.NameOfPoint(damaged), $"is missing or damaged{Advise(chain, damaged)}")
            : new FoundPoint(chain);
}
