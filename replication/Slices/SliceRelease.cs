namespace Gateway.Replication.Slices;

/// <summary>
/// Decides when the data of a discarded slice may become a hole, so that its space does not wait until the whole segment can go.
/// Commit thread.
/// </summary>
/// <remarks>
/// Only in sealed segments: in an open one bytes that are gone would look like a torn write to the next start. The header stays, so
/// that the records behind it are found when the footer rots.
/// </remarks>
internal sealed class SliceRelease(SliceCatalog catalog, SliceReclaim reclaim, int bytesMin = SliceRelease.BytesMin)
{
    /// <summary>What is beyond it waits for compaction.</summary>
    private const int QueuedMax = 256 << 10;

    /// <summary>Writers of slices wait for no more than these.</summary>
    private const int PerTurnMax = 512;

    /// <summary>Shorter slices are not worth a hole in a file.</summary>
    private const int BytesMin = 32 << 10;

    private readonly Queue<SliceId> _queue = new();

    /// <summary>Takes slices whose discards are durable: they never come back.</summary>
    public void Add(List<SliceId> discarded)
    {
        foreach (var id in discarded)
        {
            if (_queue.Count < QueuedMax) _queue.Enqueue(id);
        }
    }

    /// <summary>Releases some. Returns false if it has only found slices that must wait.</summary>
    public bool Run()
    {
        var queued = _queue.Count;
        for (var left = Math.Min(queued, PerTurnMax); left > 0; left--)
        {
            var id = _queue.Dequeue();
            if (catalog.FindDead(id, out var place) is not { } segment || place.Length < bytesMin) continue;
            if (SliceRecord.IsPackedAt(place.Offset)) continue;

            // With footer and end mark on the medium, no start takes bytes that are missing in a record for a torn write.
            if (segment is not { IsFinal: true, HasEndMark: true })
            {
                // One that was sealed by an older version waits for compaction.
                if (!segment.IsFinal) _queue.Enqueue(id);
                continue;
            }

            reclaim.MakeHole(segment, place.DataOffset, SliceFormat.AlignUp(place.Length));
        }

        return _queue.Count < queued;
    }
}
