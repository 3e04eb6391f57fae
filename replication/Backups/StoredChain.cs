using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>The points of a chain up to one of them, as far as they can be read.</summary>
/// <param name="Points">The oldest first.</param>
/// <param name="Damaged">The earliest point that is missing or damaged; null if there is none.</param>
internal sealed record StoredChain(VolumeBackup Backup, IReadOnlyList<StoredPoint> Points, ObjectId? Damaged)
{
    public BackupPoint Tip => Points[^1].Point!;

    /// <summary>Null if the first point cannot be read.</summary>
    public Checkpoint? Base { get; } = Points[0].Point!.Base is { } manifest ? Checkpoint.Read(manifest) : null;

    /// <summary>The highest point that can be read; null if there is none.</summary>
    /// <param name="listed">In ascending order.</param>
    public static async Task<StoredPoint?> FindTipAsync(VolumeBackup backup, IEnumerable<ObjectId> listed, CancellationToken cancellation)
    {
        foreach (var id in listed.Where(id => id.Number != 0).Reverse())
        {
            if (await backup.ReadPointAsync(id, cancellation) is { Point: not null } found) return found;
        }

        return null;
    }

    /// <param name="listed">All points, in ascending order.</param>
    public static async Task<StoredChain> ReadAsync(
        VolumeBackup backup, StoredPoint tip, IEnumerable<ObjectId> listed, CancellationToken cancellation)
    {
        var (points, first, expected) = (new List<StoredPoint> { tip }, tip.Point!.Chain.First, tip.Point.Previous);
        ObjectId? damaged = null;
        var earlier = listed.Where(id => id.Number != 0 && id >= first && id < tip.Id).Reverse();
        await foreach (var stored in backup.ReadPointsAsync(earlier, cancellation))
        {
            if (expected is not { } wanted || stored.Id > wanted || stored.Point?.Chain.First != first) continue;

            // A point of another writer may have arrived late, and name packs that are deleted. The first one is certain.
            if (stored.Id != wanted) damaged = wanted;
            if (stored.Id.Writer != wanted.Writer && stored.Id != first) continue;
            points.Add(stored);
            expected = stored.Point.Previous;
        }

        points.Reverse();
        return new StoredChain(backup, points, expected ?? damaged);
    }

    /// <summary>Makes a catalog that of the tip. If it is that of an earlier point of the chain, only the rest is read.</summary>
    /// <returns>An object that is missing or damaged; null if the catalog is complete. What it has is true in either case.</returns>
    public async Task<string?> LoadCatalogAsync(Catalog catalog, CancellationToken cancellation)
    {
        var cached = catalog.Point;
        if (!Has(cached)) catalog.Clear();
        return await ExtendCatalogAsync(catalog, cached, Damaged is { } id ? Backup.NameOfPoint(id) : null, cancellation);
    }

    public bool Has(ObjectId? point) => Points.Any(one => one.Id == point);

    /// <summary>The same for a catalog that is being read: it loses no row. It can be repeated after a failure.</summary>
    /// <param name="reached">The last point whose rows it has.</param>
    /// <param name="damaged">What it lacks already; null for nothing.</param>
    public async Task<string?> ExtendCatalogAsync(Catalog catalog, ObjectId? reached, string? damaged, CancellationToken cancellation)
    {
        var later = Points.Skip(Points.Select(point => (ObjectId?)point.Id).ToList().IndexOf(reached) + 1).ToList();
        await foreach (var (place, content) in Backup.ReadFramesAsync(later.SelectMany(point => point.Point!.Catalog), cancellation))
        {
            if (content is not null && CatalogRows.AreValid(content)) catalog.Apply(content);
            else damaged ??= Backup.NameOfPack(place.Pack);
        }

        foreach (var point in later)
        {
            catalog.AddObjects(point.Point!, point.Bytes);
            catalog.ApplyIfFull();
        }

        if (damaged is null) catalog.Reach(Tip, Points[^1].Bytes);
        else catalog.Apply();
        return damaged;
    }
}
