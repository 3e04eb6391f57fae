using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// Turns the catalog of a chain into that of its successor. The new chain names only the packs in which it needs a slice.
/// </summary>
internal sealed class Inheritance(Catalog catalog, Backlog backlog, BackupOptions options)
{
    /// <summary>Fewer tiny packs stay, or the rest of one compaction would be the reason for the next.</summary>
    private const int TinyPacksMin = 8;

    private readonly ObjectSizes _sizes = catalog.ReadSizes();
    private readonly ObjectSizes _used = new();

    /// <summary>The bytes of the needed slices before compression, up to the size of a pack.</summary>
    private readonly ObjectSizes _content = new();

    /// <summary>The slices of damaged packs are missing again. Those of wasteful packs are sent again, and stay until then.</summary>
    /// <param name="baseSlices">They may have lost their rows already.</param>
    public void Run(IReadOnlyDictionary<SliceId, SliceRef> baseSlices, IReadOnlySet<ObjectId> damaged, CancellationToken cancellation)
    {
        foreach (var pack in damaged) _sizes[pack] = 0;
        DropUnneeded(baseSlices, cancellation);
        foreach (var (id, _) in catalog.Objects.Where(stored => !_used.Contains(stored.Id)))
        {
            catalog.Delete(id);
            catalog.ApplyIfFull();
        }

        catalog.Apply();
        backlog.Rescan(cancellation);
        var mergesTiny = _used.All.Count(pack => IsTiny(pack.Id)) >= TinyPacksMin;
        foreach (var (slice, place) in catalog.Placed)
        {
            if (place.IsNowhere) continue;
            if (IsWasteful(place.Pack) || mergesTiny && IsTiny(place.Pack)) backlog.Put(new WantedSlice(slice, 0, WantedState.Packed));
        }

        catalog.Apply();
    }

    private bool IsSmall(ObjectId pack) => _sizes[pack] < 2 * options.WasteBytesMin;

    // Content that compresses very well gives small packs again, and would be read from the nodes for each chain.
    private bool IsTiny(ObjectId pack) => IsSmall(pack) && _content[pack] < options.PackBytes;

    private bool IsWasteful(ObjectId pack) => _used[pack] < _sizes[pack] / 2 && !IsSmall(pack);

    private void NoteUse(SliceRef slice, FramePlace place)
    {
        _used[place.Pack] += place.Length;
        _content[place.Pack] = (int)Math.Min((long)_content[place.Pack] + slice.Length, options.PackBytes);
    }

    // Both lists are in the order of the ids.
    private void DropUnneeded(IReadOnlyDictionary<SliceId, SliceRef> baseSlices, CancellationToken cancellation)
    {
        using var live = backlog.ScanVolume(cancellation).GetEnumerator();
        var hasLive = live.MoveNext();
        foreach (var (slice, place) in catalog.Placed)
        {
            while (hasLive && live.Current.Slice.Id < slice.Id) hasLive = live.MoveNext();
            var needed = hasLive && live.Current.Slice.Id == slice.Id ? live.Current.Slice : baseSlices.GetValueOrDefault(slice.Id);

            // The journal may have a gap, so what the present refers to is judged again. Whose the others were can no longer be told.
            var stays = place.IsNowhere ? hasLive && live.Current.Death != 0 : _sizes.Contains(place.Pack);
            if (!stays || !catalog.IsSame(needed, slice)) catalog.DeletePlaced(slice.Id);
            else if (!place.IsNowhere) NoteUse(slice, place);
            catalog.ApplyIfFull();
        }
    }
}
