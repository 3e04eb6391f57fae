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
/// <remarks>
/// A merge rewrites far more bytes than were written, so it has a budget, which small writes earn. The slices that it replaces stay on the
/// nodes for some seconds, so it pauses after each burst.
/// </remarks>
internal sealed class Settler(IVolumeStore store, FileTreeOptions options, TimeProvider clock, DirtyFiles dirty)
{
    /// <summary>Their slices share a flush. A link takes 512 requests, and clients and heal need the rest.</summary>
    private const int FilesAtOnceMax = 128;
    private const int BytesAtOnceMax = 4 * SliceLimits.BytesMax;
    private const int SuggestedMax = 1024;
    private const int PausedMax = 1024;

    private readonly ConcurrentDictionary<InodeId, long> _suggested = new();
    private readonly ConcurrentDictionary<InodeId, bool> _merging = new();
    private readonly ConcurrentDictionary<InodeId, PausedMerge> _paused = new();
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
            if (clock.GetElapsedTime(since) < options.SettleIdle || dirty.IsBuffered(inode.Number) || _paused.ContainsKey(inode)) continue;
            if (_suggested.TryRemove(inode, out _)) AddMerge(due, inode);
        }

        foreach (var (inode, merge) in _paused)
        {
            if (HasRested(merge)) AddMerge(due, inode);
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
        if (write.IsScattered) Suggest(write.Inode);
        if ((write.IsScattered || write.Slice is null) && write.File.After is { Size: > WrittenZones.ZoneBytes })
            _zones.Note(write.Inode, write.Fragments, write.Inline.Length);
    }

    public bool IsMerging(InodeId inode) => _merging.ContainsKey(inode);

    private static void AddMerge(List<DueFile> due, InodeId inode)
    {
        if (!due.Exists(file => file.Inode == inode && file.Merges)) due.Add(new DueFile(inode, SliceLimits.BytesMax, Merges: true));
    }

    private void Suggest(InodeId inode)
    {
        if (_suggested.Count < SuggestedMax) _suggested[inode] = clock.GetTimestamp();
    }

    private bool HasRested(PausedMerge merge) => clock.GetElapsedTime(merge.Since) >= options.MergePause;

    private async Task SettleAsync(DueFile file, CancellationToken cancellation)
    {
        if (_paused.TryGetValue(file.Inode, out var paused) && !(file.Merges && HasRested(paused)))
        {
            // Without inline data the sweep will not find the file again, and the merge has passed a part of it.
            Suggest(file.Inode);
            file = file with { Merges = false };
        }

        if (!file.Merges)
        {
            await MoveAsync(file.Inode, _zones.Take(file), from: 0, budget: null, cancellation);
            return;
        }

        if (!_merging.TryAdd(file.Inode, true)) return;

        try
        {
            var ranges = _paused.TryRemove(file.Inode, out paused) ? paused.Ranges : _zones.Take(file);
            var budget = paused?.Budget ?? SettlePass.FindBudget(store, file.Inode, ranges, cancellation);
            await MoveAsync(file.Inode, ranges, paused?.From ?? 0, budget, cancellation);
        }
        finally
        {
            _merging.TryRemove(file.Inode, out _);
        }
    }

    private async Task MoveAsync(InodeId inode, FileRegions ranges, long from, MergeBudget? budget, CancellationToken cancellation)
    {
        for (long rewritten = 0; !cancellation.IsCancellationRequested;)
        {
            (var runs, var buffer, from) = SettlePass.Plan(store, inode, ranges, from, budget, _buffers);
            var isDone = runs.Count == 0 || await new Relocation(store, inode, runs).RunAsync(buffer, cancellation) == StoreOutcome.Ok;
            _buffers.Return(buffer);
            if (!isDone || from == 0) return;

            rewritten += runs.Sum(run => (long)run.SliceBytes);
            if (budget is null || rewritten < Math.Max(options.MergeBurstBytesMin, budget.BurstBytes) || _paused.Count >= PausedMax)
                continue;

            _paused[inode] = new PausedMerge(ranges, budget, from, clock.GetTimestamp());
            return;
        }
    }

    private sealed record PausedMerge(FileRegions Ranges, MergeBudget Budget, long From, long Since);
}
