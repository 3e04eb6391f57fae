using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// Says where a chain has each slice. It is kept in rows, because it has tens of millions of entries. They are only a cache of what the
/// target has.
/// </summary>
/// <remarks>One thread changes it, and any may read. Changes are visible after <see cref="Apply()"/>.</remarks>
internal sealed class Catalog(IRowStore rows)
{
    public const int BatchBytes = 256 << 10;
    private const int PageRows = 4096;

    private readonly RowBatchWriter _changes = new();
    private Drift _drift;

    public delegate T RowReader<out T>(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>How far the changes that are not applied yet lead away from the last point.</summary>
    private enum Drift
    {
        None,
        NewSlices,
        Other,
    }

    /// <summary>The point whose catalog this is; null if it has been changed since.</summary>
    public ObjectId? Point => FindPoint(CatalogRows.PointKey);

    /// <summary>Changes may be applied during these enumerations. They hold no snapshot between two pages.</summary>
    public IEnumerable<ObjectSize> Objects => Read(CatalogRows.ObjectKind, CatalogRows.ReadObject);

    /// <inheritdoc cref="Objects"/>
    public IEnumerable<PlacedSlice> Placed => Read(CatalogRows.PlacedKind, CatalogRows.ReadPlaced);

    /// <inheritdoc cref="Objects"/>
    public IEnumerable<WantedSlice> Wanted => Read(CatalogRows.WantedKind, CatalogRows.ReadWanted);

    /// <summary>False leaves the checksum out of a search. Only for the simulator.</summary>
    public bool ComparesChecksums { get; init; } = true;

    /// <summary>Null if it has no such slice. After a forced recovery, one with the same id may have other content.</summary>
    public FramePlace? Find(SliceRef slice) =>
        Find(CatalogRows.PlacedKind, slice.Id, CatalogRows.ReadPlaced) is { } placed && IsSame(placed.Slice, slice) ? placed.Place : null;

    public bool IsSame(SliceRef left, SliceRef right) => ComparesChecksums ? left == right : left.Id == right.Id;

    /// <inheritdoc cref="Objects"/>
    public IEnumerable<WantedSlice> ReadWanted(SliceId from, SliceId before) => Read(
        CatalogRows.KeyOf(CatalogRows.WantedKind, from, new byte[CatalogRows.SliceKeyBytes]).ToArray(),
        CatalogRows.KeyOf(CatalogRows.WantedKind, before, new byte[CatalogRows.SliceKeyBytes]).ToArray(), CatalogRows.ReadWanted);

    public WantedSlice? FindWanted(SliceId slice) => Find(CatalogRows.WantedKind, slice, CatalogRows.ReadWanted);

    /// <summary>0 if the chain has no such object.</summary>
    public int SizeOf(ObjectId id)
    {
        using var view = rows.OpenSnapshot();
        var key = CatalogRows.KeyOf(id, stackalloc byte[CatalogRows.ObjectKeyBytes]);
        return view.TryGet(key, out var value) ? CatalogRows.ReadObject(key, value).Bytes : 0;
    }

    public ObjectSizes ReadSizes()
    {
        var sizes = new ObjectSizes();
        foreach (var (id, bytes) in Objects) sizes[id] = bytes;
        return sizes;
    }

    public void Put(PlacedSlice placed)
    {
        if (_drift != Drift.Other)
            _drift = Find(CatalogRows.PlacedKind, placed.Slice.Id, CatalogRows.ReadPlaced) is null ? Drift.NewSlices : Drift.Other;
        _changes.Put(placed);
    }

    public void Put(WantedSlice wanted) => _changes.Put(wanted);

    public void DeleteWanted(SliceId slice) => _changes.Delete(CatalogRows.WantedKind, slice);

    public void DeletePlaced(SliceId slice)
    {
        _drift = Drift.Other;
        _changes.Delete(CatalogRows.PlacedKind, slice);
    }

    public void Delete(ObjectId id)
    {
        _drift = Drift.Other;
        _changes.Delete(CatalogRows.KeyOf(id, stackalloc byte[CatalogRows.ObjectKeyBytes]));
    }

    public void ApplyIfFull()
    {
        if (_changes.Bytes >= BatchBytes) Apply();
    }

    /// <summary>The rows may then not be those of a point. A later writer must not take a pack from them that no point names.</summary>
    public void Apply()
    {
        if (_drift != Drift.None) _changes.Delete(CatalogRows.PointKey);
        if (_drift == Drift.Other) _changes.Delete(CatalogRows.ExtendedPointKey);
        if (_changes.Changes > 0) Publish();
    }

    public void Apply(ReadOnlySpan<byte> batch)
    {
        _drift = Drift.Other;
        Apply();
        rows.Apply(new RowBatchReader(batch), Next());
    }

    /// <summary>
    /// Takes out the slices that were added since the last point, if nothing else has changed. Otherwise each failed request would cost a
    /// download of the whole catalog.
    /// </summary>
    public void Revert(CancellationToken cancellation)
    {
        if (Point is not null || FindPoint(CatalogRows.ExtendedPointKey) is not { } point) return;
        foreach (var (slice, place) in Placed)
        {
            cancellation.ThrowIfCancellationRequested();
            if (place.Pack > point) _changes.Delete(CatalogRows.PlacedKind, slice.Id);
            ApplyIfFull();
        }

        Publish(point);
    }

    /// <summary>Adds the objects of a point that is stored. The rows are then its catalog.</summary>
    public void Reach(BackupPoint point, int pointBytes)
    {
        AddObjects(point, pointBytes);
        Publish(point.Id);
    }

    public void AddObjects(BackupPoint point, int pointBytes)
    {
        _drift = Drift.Other;
        foreach (var pack in point.Packs) _changes.Put(pack);
        _changes.Put(new ObjectSize(point.Id, pointBytes));
    }

    public void Clear()
    {
        foreach (var kind in (ReadOnlySpan<byte>)[CatalogRows.ObjectKind, CatalogRows.PlacedKind, CatalogRows.WantedKind]) Clear(kind);
    }

    public void Clear(byte kind)
    {
        foreach (var key in Read(kind, (key, _) => key.ToArray()))
        {
            if (kind != CatalogRows.WantedKind) _drift = Drift.Other;
            _changes.Delete(key);
            ApplyIfFull();
        }

        Apply();
    }

    private void Publish(ObjectId point)
    {
        Span<byte> value = stackalloc byte[ObjectId.Bytes];
        point.Write(value);
        _changes.Put(CatalogRows.PointKey, value);
        _changes.Put(CatalogRows.ExtendedPointKey, value);
        Publish();
    }

    private void Publish()
    {
        rows.Apply(new RowBatchReader(_changes.Written), Next());
        _changes.Clear();
        _drift = Drift.None;
    }

    private ObjectId? FindPoint(ReadOnlySpan<byte> key)
    {
        using var view = rows.OpenSnapshot();
        return view.TryGet(key, out var value) ? ObjectId.Read(value) : null;
    }

    private AppliedPosition Next() => new(rows.Applied.Index + 1, 0, 0);

    private T? Find<T>(byte kind, SliceId slice, RowReader<T> read)
        where T : struct
    {
        using var view = rows.OpenSnapshot();
        var key = CatalogRows.KeyOf(kind, slice, stackalloc byte[CatalogRows.SliceKeyBytes]);
        return view.TryGet(key, out var value) ? read(key, value) : null;
    }

    private IEnumerable<T> Read<T>(byte kind, RowReader<T> read) => Read([kind], [(byte)(kind + 1)], read);

    private IEnumerable<T> Read<T>(byte[] first, byte[] before, RowReader<T> read)
    {
        var page = new List<T>();
        for (byte[]? from = first; from is not null; page.Clear())
        {
            from = ReadPage(from, before, read, page);
            foreach (var row in page) yield return row;
        }
    }

    // Returns the first key of the next page.
    private byte[]? ReadPage<T>(byte[] from, byte[] before, RowReader<T> read, List<T> page)
    {
        using var view = rows.OpenSnapshot();
        using var cursor = view.OpenCursor();
        for (var more = cursor.Seek(from); more && cursor.Key.SequenceCompareTo(before) < 0; more = cursor.MoveNext())
        {
            if (page.Count == PageRows) return cursor.Key.ToArray();
            page.Add(read(cursor.Key, cursor.Value));
        }

        return null;
    }
}
