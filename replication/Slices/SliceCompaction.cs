using System.Diagnostics;
using System.Runtime.InteropServices;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>
/// Deletes segments without live slices, and rewrites those that take much more space than their slices, or are nearly empty.
/// Commit thread.
/// </summary>
internal sealed class SliceCompaction(
    CompactionChoice choice, SliceCatalog catalog, SliceWriter writer, SliceReader reader, SliceReclaim reclaim)
{
    /// <summary>Segments of the full size never have so much to release at start.</summary>
    private const double UnusedShareMax = 0.05;

    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(SliceLimits.BytesMax);
    private readonly List<(SliceId Id, SlicePlace From, SlicePlace To)> _moves = [];
    private SliceSegment? _chosen;
    private IReadOnlyList<FooterEntry> _records = [];
    private int _nextRecord;

    /// <summary>The last call of <see cref="Move"/> left a segment without live slices.</summary>
    public bool HasEmptied { get; private set; }

    /// <summary>Finds out what the segments take that the start has read, and gives back what they never used.</summary>
    public void Measure()
    {
        foreach (var segment in catalog.Segments)
        {
            // The index does not say where the records end. One that cannot be opened now counts with its whole length.
            if (!segment.IsSealed || segment.End == 0 || !segment.File.TryHold()) continue;
            if (segment.Bytes - segment.End > segment.Bytes * UnusedShareMax) SliceWriter.ReleaseUnused(segment);
            segment.HeldBytes = Math.Min(segment.Bytes, segment.File.AllocatedBytes);
            segment.File.EndHold();
        }
    }

    /// <summary>Deletes sealed segments without live slices. False when some have to wait for the next call.</summary>
    /// <param name="forgotten">Receives slices that are gone with their bytes: their discards need no record.</param>
    /// <param name="longest">The time after which no further segment is deleted.</param>
    public bool DeleteDead(List<SliceId> forgotten, TimeSpan longest)
    {
        var began = Stopwatch.GetTimestamp();
        foreach (var segment in choice.FindEmpty())
        {
            if (Stopwatch.GetElapsedTime(began) > longest || reclaim.Closing >= writer.ClosingMax) return false;

            // Readers that are under way could not open it any more, and the disk would free it on this thread.
            if (!segment.File.TryHold()) return false;
            if (!TryDelete(segment, forgotten)) segment.File.EndHold();
        }

        return true;
    }

    /// <summary>
    /// Moves live slices of the emptiest segment behind the others, and goes on where the last call stopped. Returns the bytes moved.
    /// <see cref="DeleteDead"/> deletes the segment when it is empty.
    /// </summary>
    /// <param name="bytesMax">No further slice is moved after so many bytes.</param>
    public long Move(long bytesMax)
    {
        HasEmptied = false;
        if (_chosen is null) Choose();
        if (_chosen is not { } chosen) return 0;

        using var window = new MediumWindow();
        long moved = 0;
        var mayGoOn = true;
        for (; mayGoOn && moved < bytesMax && _nextRecord < _records.Count; _nextRecord++)
        {
            var (offset, id, length) = _records[_nextRecord];
            var place = length == 0 ? default : catalog.Find(id);
            if (place.State != SliceState.Live || place.Segment != chosen.Sequence || place.Offset != offset) continue;

            mayGoOn = TryCopy(id, place, window);
            if (mayGoOn) moved += SliceRecord.BytesOf(length);
        }

        writer.Flush();
        foreach (var (id, from, to) in _moves) catalog.Move(id, from, to);
        _moves.Clear();
        HasEmptied = chosen.LiveBytes == 0;
        if (!mayGoOn || HasEmptied || _nextRecord == _records.Count) _chosen = null;
        return moved;
    }

    // A copy that turns out damaged stays where it is, and its segment with it, until the repair is durable.
    private bool TryCopy(SliceId id, SlicePlace from, MediumWindow window)
    {
        if (reader.Verify(id, out var slice, out var volume, _buffer, window).Outcome != SliceOutcome.Ok
            || writer.Place(volume, slice, _buffer.AsSpan(0, from.Length), [], mayUseReserve: true, out var to) != SliceOutcome.Ok)
        {
            return false;
        }

        _moves.Add((id, from, to));
        return true;
    }

    private void Choose()
    {
        if (choice.FindThinnest() is { } thinnest && reader.ReadRecords(thinnest) is { } records)
            (_chosen, _records, _nextRecord) = (thinnest, records, 0);
    }

    /// <summary>
    /// The discards that a segment records must outlive it while a discarded slice's bytes lie elsewhere: they are
    /// recorded again first.
    /// </summary>
    private bool TryDelete(SliceSegment segment, List<SliceId> forgotten)
    {
        Invariant.Holds(catalog.UseOf(segment).LiveBytes == 0, "A segment that is deleted has no live slice.");
        var (records, discarded) = ReadEmptied(segment);
        var kept = discarded.Where(id => catalog.IsDeadOutside(id, segment)).ToList();
        if (kept.Count > 0)
        {
            if (!writer.PlaceDiscards(CollectionsMarshal.AsSpan(kept))) return false;
            writer.Flush();
        }

        foreach (var (_, id, length) in records)
        {
            if (length > 0 && !catalog.IsDeadOutside(id, segment)) forgotten.Add(id);
        }

        writer.Delete(segment, records);
        choice.Forget(segment);
        reclaim.Close(segment);
        return true;
    }

    // A discard that cannot be read costs only space: the owner repeats it when it compares the inventory.
    private (IReadOnlyList<FooterEntry> Records, List<SliceId> Discarded) ReadEmptied(SliceSegment segment)
    {
        var unread = segment.AsUnread();
        var scan = new SliceScan(unread);
        try
        {
            scan.Run();
        }
        catch (DiskException)
        {
            catalog.NoteFound(1);
        }

        return (unread.IsSealed ? unread.Records : catalog.SearchRecords(segment), scan.Discarded);
    }
}
