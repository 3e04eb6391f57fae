using System.Collections.Concurrent;
using Gateway.FileSystem.Buffers;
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
    private const int FilesAtOnceMax = 4;
    private const int SuggestedMax = 1024;

    private readonly ConcurrentDictionary<InodeId, long> _suggested = new();
    private readonly ConcurrentDictionary<InodeId, bool> _merging = new();
    private readonly InlineSweep _sweep = new(store, options, clock, dirty);

    // One buffer is kept for the next round. The others of a busy round are dropped.
    private readonly BufferPool _buffers = new(SliceLimits.BytesMax, SliceLimits.BytesMax);

    /// <summary>False when the rows hold so much file content that small writes should go into slices too.</summary>
    public bool TakesInline => _sweep.InlineBytes < options.InlineBytesPerVolumeMax;

    public async Task RunRoundAsync(CancellationToken cancellation)
    {
        var due = _sweep.FindDue();
        foreach (var (inode, since) in _suggested)
        {
            if (clock.GetElapsedTime(since) < options.SettleIdle || dirty.IsBuffered(inode.Number)) continue;
            if (_suggested.TryRemove(inode, out _)) due.Add(new DueFile(inode, Merges: true));
        }

        for (var i = 0; i < due.Count && !cancellation.IsCancellationRequested; i += FilesAtOnceMax)
        {
            var together = due.Skip(i).Take(FilesAtOnceMax).Select(file => SettleAsync(file, cancellation));
            await Task.WhenAll(together);
        }
    }

    /// <summary>
    /// Notes a file that has received many small extents, which are merged once it is idle. A restart forgets this, which only costs speed.
    /// </summary>
    public void Suggest(InodeId inode)
    {
        if (_suggested.Count < SuggestedMax) _suggested[inode] = clock.GetTimestamp();
    }

    public bool IsMerging(InodeId inode) => _merging.ContainsKey(inode);

    private async Task SettleAsync(DueFile file, CancellationToken cancellation)
    {
        if (file.Merges && !_merging.TryAdd(file.Inode, true)) return;

        var bytes = _buffers.Rent(SliceLimits.BytesMax);
        try
        {
            var budget = file.Merges ? SettlePass.FindBudget(store, file.Inode, cancellation) : null;
            for (long from = 0; !cancellation.IsCancellationRequested;)
            {
                (var runs, _, from) = SettlePass.Plan(store, file.Inode, from, budget, bytes);
                if (runs.Count > 0 && await new Relocation(store, file.Inode, runs).RunAsync(bytes, cancellation) != StoreOutcome.Ok) break;
                if (from == 0) break;
            }
        }
        finally
        {
            _buffers.Return(bytes);
            if (file.Merges) _merging.TryRemove(file.Inode, out _);
        }
    }
}
