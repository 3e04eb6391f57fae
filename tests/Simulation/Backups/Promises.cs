using Gateway.Replication.Backups;

namespace Gateway.Simulation.Backups;

/// <summary>
/// A reported point can be restored until it expires, and the last whole one never does. Expiry is judged by the true time, not by what the
/// points say. A point is restored when it is reported, and again whenever an object goes that it needed.
/// </summary>
internal sealed class Promises(BackupWorld world)
{
    /// <summary>Ages are whole seconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(2);

    private readonly List<Promise> _open = [];
    private readonly List<(BackupPoint Point, TimeSpan Sent)> _whole = [];
    private readonly List<(TimeSpan At, TimeSpan Step)> _jumps = [];
    private ObjectId? _last;

    /// <summary>The first one; null if there is none.</summary>
    public string? Violation { get; private set; }

    public int Reported { get; private set; }

    public int Deleted { get; private set; }

    public void Fail(string violation) => Violation ??= $"{violation} (after {world.Clock.Elapsed})";

    public void NoteStored(BackupPoint point, TimeSpan sent)
    {
        if (point.Content.IsWhole()) _whole.Add((point, sent));
    }

    /// <summary>The clock has jumped ahead, which may cost so much of the time for which points are kept.</summary>
    public void Shorten(TimeSpan step) => _jumps.Add((world.Clock.Elapsed, step));

    public void Report(BackupPoint? point)
    {
        if (point is null || !point.Content.IsWhole() || _open.Exists(promise => promise.Point.Id == point.Id)) return;
        Reported++;
        _open.Add(new Promise(point));
        if (!(_last > point.Id)) _last = point.Id;
        Check(_open[^1], "a reported point is broken");
    }

    public void NoteDeleted(List<string> names)
    {
        Deleted += names.Count;
        _open.RemoveAll(promise => HasExpired(promise.Point));
        foreach (var promise in _open.Where(promise => promise.Needs.Overlaps(names))) Check(promise, "a deletion breaks a point");
        if (names.Count > 0 && _last is not null && world.Bucket.Damaged.Count == 0 && Restore.OfLatest(world) is var latest && (latest.Problem is not null || latest.Point!.Id < _last))
            Fail($"the last whole point is gone: {latest.Point?.Id}, {latest.Problem}");
    }

    private bool HasExpired(BackupPoint point) => _whole.Exists(later =>
        later.Point.Chain.First > point.Id
        && world.Clock.Elapsed - later.Sent + Rounding + TimeSpan.FromTicks(_jumps.Where(jump => jump.At >= later.Sent).Sum(jump => jump.Step.Ticks)) > world.Keep);

    private void Check(Promise promise, string violation)
    {
        if (Violation is not null || HasExpired(promise.Point)) return;
        var restore = Restore.Of(world, promise.Point.Id);
        promise.Needs = restore.Asked;
        if (restore.Problem is not null && !IsHitByDamage(promise.Point, restore)) Fail($"{violation}: {promise.Point.Id}, {restore.Problem}");
    }

    // A missing point is not listed, so nobody asks for it.
    private bool IsHitByDamage(BackupPoint point, Restore restore) =>
        restore.Asked.Overlaps(world.Bucket.Damaged) || world.Bucket.Damaged.Any(name =>
            string.CompareOrdinal(name, world.Reader.NameOfPoint(point.Chain.First)) >= 0 && string.CompareOrdinal(name, world.Reader.NameOfPoint(point.Id)) <= 0);

    private sealed record Promise(BackupPoint Point)
    {
        public HashSet<string> Needs { get; set; } = [];
    }
}
