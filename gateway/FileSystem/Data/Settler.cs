using System.Collections.Concurrent;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.Replication;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Moves inline data into slices, for files that are idle or have much of it, and merges small adjacent extents. J rows list the files with
/// inline data, so a restart forgets nothing.
/// </summary>
/// <remarks>A merge rewrites far more bytes than were written, so it has a budget, which small writes earn.</remarks>
internal sealed class Settler(IVolumeStore store, FileTreeOptions options, TimeProvider clock, DirtyFiles dirty)
{
    /// <summary>Their slices share a flush. A link takes 512 requests, and clients and heal need the rest.</summary>
    private const int FilesAtOnceMax = 128;
    private const int BytesAtOnceMax = 4 * SliceLimits.BytesMax;
    private const int SuggestedMax = 1024;

    private readonly ConcurrentDictionary<InodeId, long> _suggested = new();
    private readonly ConcurrentDictionary<InodeId, bool> _merging = new();
    private readonly WrittenZones _zones = new();
    private readonly InlineSweep _sweep = new(store, options, clock, dirty);

    // As much as one slice is kept for the next round. The other buffers of a busy round are dropped.
    private readonly BufferPool _buffers = new(SliceLimits.BytesMax, SliceLimits.BytesMax);

    /// <summary>False when the rows hold so much file content that small writes should go into slices too.</summary>
    public bool TakesInline => _sweep.InlineBytes < options.InlineBytesPerVolumeMax;

    public async Task RunRoundAsync(CancellationToken cancellation)
    {
        var due = _sweep.FindDue();
        foreach (var (inode, since) in _suggested)
        {
            if (clock.GetElapsedTime(since) < options.SettleIdle || dirty.IsBuffered(inode.Number)) continue;
            if (_suggested.TryRemove(inode, out _) && !due.Exists(file => file.Inode == inode && file.Merges))
                due.Add(new DueFile(inode, SliceLimits.BytesMax, Merges: true));
        }

        for (var at = 0; at < due.Count && !cancellation.IsCancellationRequested;)
        {
            var together = new List<Task>();
            for (var bytes = 0; at < due.Count && together.Count < FilesAtOnceMax && bytes < BytesAtOnceMax; bytes += due[at++].PassBytes)
                together.Add(SettleAsync(due[at], cancellation));
            await Task.WhenAll(together);
        }
    }

    /// <summary>
    /// Notes a write. Many small extents are merged once their file is idle. A restart forgets this, which only costs speed.
    /// </summary>
    public void Note(AttachMutation write)
    {
        if (write.IsScattered && _suggested.Count < SuggestedMax) _suggested[write.Inode] = clock.GetTimestamp();
        if ((write.IsScattered || write.Slice is null) && write.File.After is { Size: > WrittenZones.ZoneBytes })
            _zones.Note(write.Inode, write.Fragments, write.Inline.Length);
    }

    public bool IsMerging(InodeId inode) => _merging.ContainsKey(inode);

    private async Task SettleAsync(DueFile file, CancellationToken cancellation)
    {
        if (file.Merges && !_merging.TryAdd(file.Inode, true)) return;

        try
        {
            var ranges = _zones.Take(file);
            var budget = file.Merges ? SettlePass.FindBudget(store, file.Inode, ranges, cancellation) : null;
            for (long from = 0; !cancellation.IsCancellationRequested;)
            {
                (var runs, var buffer, from) = SettlePass.Plan(store, file.Inode, ranges, from, budget, _buffers);
                var isDone = runs.Count == 0
                    || await new Relocation(store, file.Inode, runs).RunAsync(buffer, cancellation) == StoreOutcome.Ok;
                _buffers.Return(buffer);
                if (!isDone || from == 0) break;
            }
        }
        finally
        {
            if (file.Merges) _merging.TryRemove(file.Inode, out _);
        }
    }
}
