namespace Gateway.Replication.Backups;

/// <summary>
/// What the backup of a volume needs as of one point. Its writer has seen no higher one after that point. So all later writers begin there
/// or later, and what the point does not need is never needed again.
/// </summary>
/// <remarks>Works on the target alone, beside the writer. One call at a time; each may take hours, and may be repeated.</remarks>
public sealed class BackupInventory
{
    private const int DeletedAtOnce = 1000;
    private const int RequestsMax = 8;

    /// <summary>A larger pack is read into a buffer that is used again.</summary>
    private const int SmallBytesMax = Pack.BytesMax / RequestsMax;

    /// <summary>More damage is found by the next check.</summary>
    private const int DamagedMax = 100_000;

    private readonly VolumeBackup _backup;
    private readonly ObjectSizes _chain;
    private readonly BackupRules _rules;

    internal BackupInventory(VolumeBackup backup, BackupPoint point, ObjectSizes chain, BackupRules rules) =>
        (_backup, Point, _chain, _rules) = (backup, point, chain, rules);

    public BackupPoint Point { get; }

    /// <summary>Asked before each deletion. Nothing is deleted while a reader needs a point, which may have expired.</summary>
    public Func<bool> IsRead { private get; set; } = () => false;

    /// <summary>Runs a part of the reading with memory that it lends, and tells it whether its time has not run out.</summary>
    public Func<Func<WriterMemory, Func<bool>, Task>, Task> InTurnAsync { private get; set; } =
        read => read(new WriterMemory(WriterMemory.BytesMax, new SparePacks()), () => true);

    /// <summary>False for an object that only ended chains need. Nothing can send that again.</summary>
    public bool IsOfPresentChain(ObjectId id) => _chain.Contains(id);

    /// <summary>Deletes what no kept chain needs, and compares the names and sizes of the rest.</summary>
    /// <param name="renewsLocks">Extends the locks of all that stays.</param>
    public async Task<CheckResult> CleanAsync(bool renewsLocks, CancellationToken cancellation)
    {
        var (needed, unknownUpTo) = await ReadNeededAsync(cancellation);
        var (found, garbage, bytes) = (new ObjectSizes(), new List<StoredObject>(), 0L);
        var archived = 0;
        await foreach (var (id, stored) in ListAsync(cancellation))
        {
            if (needed.Contains(id) || id <= unknownUpTo || IsOfWriters(id))
            {
                found[id] = (int)Math.Clamp(stored.Bytes, 1, int.MaxValue);
                bytes += stored.Bytes;
                if (stored.IsArchived) archived++;
                continue;
            }

            garbage.Add(stored);
            if (garbage.Count == DeletedAtOnce) await DeleteAsync(garbage, cancellation);
        }

        await DeleteAsync(garbage, cancellation);
        await DeleteIncompleteAsync(cancellation);
        if (renewsLocks) await RenewLocksAsync(id => found.Contains(id), cancellation);
        return new CheckResult(FindWrong(needed, found), bytes) { Archived = archived };
    }

    /// <summary>Reads objects of the present chain, and checks every byte.</summary>
    /// <param name="parts">It reads one of so many parts; 1 for all.</param>
    /// <param name="turn">Chooses the part. So many successive turns read all.</param>
    public async Task<CheckResult> ReadAsync(int parts, long turn, CancellationToken cancellation)
    {
        var points = new ObjectSizes();
        await foreach (var (id, _) in _backup.ListPointsAsync(null, cancellation)) points[id] = 1;
        var (damaged, bytes) = (new List<ObjectId>(), 0L);
        using var chosen = _chain.All.Where(
            one => (one.Id.Writer.Random % (uint)parts + one.Id.Number) % (uint)parts == (ulong)turn % (uint)parts).GetEnumerator();
        var hasMore = chosen.MoveNext();
        while (hasMore) await InTurnAsync(ReadSomeAsync);
        return new CheckResult(damaged, bytes);

        async Task ReadSomeAsync(WriterMemory memory, Func<bool> hasTime)
        {
            var checks = ReadAhead.RunAsync(
                Take(hasTime), (stored, stop) => CheckAsync(stored, memory.Spares, stop), (long)memory.Packs * Pack.BytesMax, cancellation,
                stored => stored.Bytes > SmallBytesMax ? Pack.BytesMax : SmallBytesMax);
            await foreach (var (stored, isIntact) in checks)
            {
                bytes += stored.Bytes;
                if (!isIntact && damaged.Count < DamagedMax) damaged.Add(stored.Id);
            }
        }

        IEnumerable<ObjectSize> Take(Func<bool> hasTime)
        {
            do yield return chosen.Current;
            while ((hasMore = chosen.MoveNext()) && hasTime());
        }

        async Task<(ObjectSize Stored, bool IsIntact)> CheckAsync(ObjectSize stored, SparePacks spares, CancellationToken stop) =>
            points.Contains(stored.Id)
                ? (stored, (await _backup.ReadPointAsync(stored.Id, stop)).Point is not null)
                : (stored, await IsIntactAsync(stored, spares, stop));
    }

    // Those of the present chain come first, so that the limit leaves out what cannot be repaired.
    private List<ObjectId> FindWrong(ObjectSizes needed, ObjectSizes found)
    {
        var wrong = needed.All.Where(one => one.Bytes == int.MaxValue ? !found.Contains(one.Id) : found[one.Id] != one.Bytes)
            .Select(one => one.Id);
        return [.. wrong.Where(IsOfPresentChain).Concat(wrong.Where(id => !IsOfPresentChain(id))).Take(DamagedMax)];
    }

    // What is above the point belongs to its writer's next points, or to a higher writer. Point 0 stops lower writers also if the other
    // points of this one get lost.
    private bool IsOfWriters(ObjectId id) =>
        id.Writer == Point.Id.Writer ? id > Point.Id || id.Number == 0 : id > Point.Id && _rules.SparesHigherWriters;

    private IAsyncEnumerable<(ObjectId Id, StoredObject Stored)> ListAsync(CancellationToken cancellation) =>
        _backup.ListPointsAsync(null, cancellation).Concat(_backup.ListPacksAsync(cancellation));

    // The size of a pack with a summary may be unknown. It is then int.MaxValue.
    private async Task<(ObjectSizes Needed, ObjectId? UnknownUpTo)> ReadNeededAsync(CancellationToken cancellation)
    {
        var needed = new ObjectSizes();
        ObjectId? unknownUpTo = null;
        foreach (var place in Point.Kept.SelectMany(chain => chain.Summary ?? [])) needed[place.Pack] = int.MaxValue;
        foreach (var chain in Point.Kept)
        {
            if (!await ChainSummary.ReadAsync(_backup, chain, needed, cancellation)) unknownUpTo = chain.Last;
        }

        foreach (var (id, bytes) in _chain.All) needed[id] = bytes;
        return (needed, unknownUpTo);
    }

    private async Task DeleteAsync(List<StoredObject> garbage, CancellationToken cancellation)
    {
        if (garbage.Count > 0 && !IsRead()) await _backup.Target.DeleteAsync([.. garbage], cancellation);
        garbage.Clear();
    }

    private async Task DeleteIncompleteAsync(CancellationToken cancellation) => await DeleteAsync(
        await _backup.ListIncompleteAsync(cancellation).Where(file => file.Id < Point.Id).Select(file => file.Stored).Take(DeletedAtOnce)
            .ToListAsync(cancellation),
        cancellation);

    private async Task RenewLocksAsync(Predicate<ObjectId> isKept, CancellationToken cancellation)
    {
        var marker = _backup.Target.ListAsync("", BackupMarker.Name[..^1], cancellation).Take(1)
            .Where(one => one.Name == BackupMarker.Name);
        var kept = ListAsync(cancellation).Where(one => isKept(one.Id)).Select(one => one.Stored);
        await foreach (var some in kept.Concat(marker).Chunk(RequestsMax))
            await Task.WhenAll(some.Select(stored => _backup.Target.RenewLockAsync(stored, cancellation)));
    }

    private async Task<bool> IsIntactAsync(ObjectSize pack, SparePacks spares, CancellationToken cancellation)
    {
        // One byte more shows that a small pack has grown.
        var buffer = pack.Bytes <= SmallBytesMax ? new byte[pack.Bytes + 1]
            : spares.Take() is { Length: Pack.BytesMax } spare ? spare
            : GC.AllocateUninitializedArray<byte>(Pack.BytesMax);
        var length = await _backup.Target.ReadIntoAsync(_backup.NameOfPack(pack.Id), buffer, cancellation);
        using var cipher = _backup.CipherOfPack(pack.Id);
        var isIntact = length == pack.Bytes && Pack.IsIntact(buffer.AsSpan(0, pack.Bytes), cipher);
        if (buffer.Length == Pack.BytesMax) spares.Give(buffer);
        return isIntact;
    }
}

/// <param name="Damaged">The objects that are missing, cut or altered.</param>
/// <param name="Bytes">Of the objects that were looked at.</param>
public sealed record CheckResult(IReadOnlyList<ObjectId> Damaged, long Bytes)
{
    /// <summary>How many of the objects that stay are archived.</summary>
    public int Archived { get; init; }
}
