using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Gateway.Replication.Slices;

/// <summary>
/// Deletes segments without live slices, and rewrites those that take much more space than their slices, or are nearly empty.
/// Commit thread.
/// </summary>
internal sealed class SliceCompaction(
    SliceStoreOptions options, SliceCatalog catalog, SliceWriter writer, SliceReader reader, SliceReclaim reclaim)
{
    /// <summary>Segments of the full size never have so much to release at start.</summary>
    private const double UnusedShareMax = 0.05;

    /// <summary>A segment with less is not worth a file, even when the space of the rest was released.</summary>
    private const double LiveShareMin = 1.0 / 3;

    private readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(SliceLimits.BytesMax);
    private readonly List<(SliceId Id, SlicePlace From, SlicePlace To)> _moves = [];
    private SliceSegment? _chosen;
    private int _nextRecord;

    /// <summary>The last call of <see cref="Move"/> left a segment without live slices.</summary>
    public bool HasEmptied { get; private set; }

    /// <summary>Finds out what the segments found at start take, and gives back what they never used.</summary>
    public void Measure()
    {
        foreach (var segment in catalog.Segments)
        {
            // One that cannot be opened now counts with its whole length.
            if (!segment.IsSealed || !segment.File.TryHold()) continue;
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
        foreach (var segment in catalog.Segments)
        {
            if (!segment.IsSealed || segment.LiveBytes > 0) continue;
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
        if (_chosen is null) (_chosen, _nextRecord) = (Choose(), 0);
        if (_chosen is not { } chosen) return 0;

        long moved = 0;
        var mayGoOn = true;
        for (; mayGoOn && moved < bytesMax && _nextRecord < chosen.Records.Count; _nextRecord++)
        {
            var (offset, id, length) = chosen.Records[_nextRecord];
            var place = length == 0 ? default : catalog.Find(id);
            if (place.State != SliceState.Live || place.Segment != chosen.Sequence || place.Offset != offset) continue;

            mayGoOn = TryCopy(id, place);
            if (mayGoOn) moved += place.RecordBytes;
        }

        writer.Flush();
        foreach (var (id, from, to) in _moves) catalog.Move(id, from, to);
        _moves.Clear();
        HasEmptied = chosen.LiveBytes == 0;
        if (!mayGoOn || HasEmptied || _nextRecord == chosen.Records.Count) _chosen = null;
        return moved;
    }

    // A copy that turns out damaged stays where it is, and its segment with it, until the repair is durable.
    private bool TryCopy(SliceId id, SlicePlace from)
    {
        if (reader.Verify(id, out var slice, out var volume, _buffer).Outcome != SliceOutcome.Ok
            || writer.Place(volume, slice, _buffer.AsSpan(0, from.Length), [], mayUseReserve: true, out var to) != SliceOutcome.Ok)
        {
            return false;
        }

        _moves.Add((id, from, to));
        return true;
    }

    private SliceSegment? Choose()
    {
        SliceSegment? chosen = null;
        foreach (var segment in catalog.Segments)
        {
            if (!segment.IsSealed || segment.Damaged > 0 || segment.LiveBytes == 0) continue;
            if (segment.LiveBytes > segment.HeldBytes * (1 - options.DeadShareMax)
                && segment.LiveBytes > segment.Bytes * LiveShareMin)
            {
                continue;
            }

            if (chosen is null || segment.LiveBytes < chosen.LiveBytes) chosen = segment;
        }

        return chosen;
    }

    /// <summary>
    /// The discards that a segment records must outlive it while a discarded slice's bytes lie elsewhere: they are
    /// recorded again first.
    /// </summary>
    private bool TryDelete(SliceSegment segment, List<SliceId> forgotten)
    {
        var scan = new SliceScan(segment);
        scan.ReadAllDiscards();
        var kept = scan.Discarded.Where(id => catalog.IsDeadOutside(id, segment)).ToList();
        if (kept.Count > 0)
        {
            if (!writer.PlaceDiscards(CollectionsMarshal.AsSpan(kept))) return false;
            writer.Flush();
        }

        foreach (var (_, id, length) in segment.Records)
        {
            if (length > 0 && !catalog.IsDeadOutside(id, segment)) forgotten.Add(id);
        }

        writer.Delete(segment);
        reclaim.Close(segment);
        return true;
    }
}
