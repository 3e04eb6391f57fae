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

    public delegate T RowReader<out T>(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>The changes that are not applied yet.</summary>
    public RowBatchWriter Changes { get; } = new();

    /// <summary>The point whose catalog this is; null if it has been changed since.</summary>
    public ObjectId? Point
    {
        get
        {
            using var view = rows.OpenSnapshot();
            return view.TryGet(CatalogRows.PointKey, out var value) ? ObjectId.Read(value) : null;
        }
    }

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
        Find(CatalogRows.PlacedKind, slice.Id, CatalogRows.ReadPlaced) is { } placed && (placed.Slice == slice || !ComparesChecksums)
            ? placed.Place
            : null;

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

    public void ApplyIfFull()
    {
        if (Changes.Bytes >= BatchBytes) Apply();
    }

    /// <summary>From now on the rows are not those of a point. A later writer must not take a pack from them that no point names.</summary>
    public void Apply()
    {
        if (Changes.Changes == 0) return;
        Changes.Delete(CatalogRows.PointKey);
        Publish();
    }

    public void Apply(ReadOnlySpan<byte> batch)
    {
        Changes.Delete(CatalogRows.PointKey);
        Publish();
        rows.Apply(new RowBatchReader(batch), Next());
    }

    /// <summary>Adds the objects of a point that is stored. The rows are then its catalog.</summary>
    public void Reach(BackupPoint point, int pointBytes)
    {
        AddObjects(point, pointBytes);
        Span<byte> value = stackalloc byte[ObjectId.Bytes];
        point.Id.Write(value);
        Changes.Put(CatalogRows.PointKey, value);
        Publish();
    }

    public void AddObjects(BackupPoint point, int pointBytes)
    {
        foreach (var pack in point.Packs) Changes.Put(pack);
        Changes.Put(new ObjectSize(point.Id, pointBytes));
    }

    public void Clear()
    {
        foreach (var kind in (ReadOnlySpan<byte>)[CatalogRows.ObjectKind, CatalogRows.PlacedKind, CatalogRows.WantedKind]) Clear(kind);
    }

    public void Clear(byte kind)
    {
        foreach (var key in Read(kind, (key, _) => key.ToArray()))
        {
            Changes.Delete(key);
            ApplyIfFull();
        }

        Apply();
    }

    private void Publish()
    {
        rows.Apply(new RowBatchReader(Changes.Written), Next());
        Changes.Clear();
    }

    private AppliedPosition Next() => new(rows.Applied.Index + 1, 0, 0);

    private T? Find<T>(byte kind, SliceId slice, RowReader<T> read)
        where T : struct
    {
        using var view = rows.OpenSnapshot();
        var key = CatalogRows.KeyOf(kind, slice, stackalloc byte[CatalogRows.SliceKeyBytes]);
        return view.TryGet(key, out var value) ? read(key, value) : null;
    }

    private IEnumerable<T> Read<T>(byte kind, RowReader<T> read)
    {
        var page = new List<T>();
        for (byte[]? from = [kind]; from is not null; page.Clear())
        {
            from = ReadPage(from, read, page);
            foreach (var row in page) yield return row;
        }
    }

    // Returns the first key of the next page.
    private byte[]? ReadPage<T>(byte[] from, RowReader<T> read, List<T> page)
    {
        using var view = rows.OpenSnapshot();
        using var cursor = view.OpenCursor();
        for (var more = cursor.Seek(from); more && cursor.Key[0] == from[0]; more = cursor.MoveNext())
        {
            if (page.Count == PageRows) return cursor.Key.ToArray();
            page.Add(read(cursor.Key, cursor.Value));
        }

        return null;
    }
}
