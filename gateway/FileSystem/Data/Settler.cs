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
/// A merge reads and writes far more bytes than were written. So a busy file is merged only after as many bytes were moved out of its rows
/// as it holds: merging then costs at most as much again. This also limits the space of slices that are mostly unused.
/// </remarks>
internal sealed class Settler(IVolumeStore store, FileTreeOptions options, TimeProvider clock, DirtyFiles dirty)
{
    private const int FilesAtOnceMax = 4;
    private const int SuggestedMax = 1024;

    private const int BusyFilesMax = 1024;

    private readonly ConcurrentDictionary<InodeId, long> _suggested = new();
    private readonly ConcurrentDictionary<InodeId, long> _movedWhileBusy = new();
    private readonly InlineSweep _sweep = new(store, options, clock, dirty);

    // One buffer is kept for the next round. The others of a busy round are dropped.
    private readonly BufferPool _buffers = new(SliceLimits.BytesMax, SliceLimits.BytesMax);

    public long Settled { get; private set; }

    /// <summary>False when the rows hold so much file content that small writes should go into slices too.</summary>
    public bool TakesInline => _sweep.InlineBytes < options.InlineBytesPerVolumeMax;

    public async Task RunRoundAsync(CancellationToken cancellation)
    {
        var due = _sweep.FindDue(_movedWhileBusy);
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

    private async Task SettleAsync(DueFile file, CancellationToken cancellation)
    {
        if (file.Merges) _movedWhileBusy.TryRemove(file.Inode, out _);
        for (long from = 0; !cancellation.IsCancellationRequested;)
        {
            var bytes = _buffers.Rent(SliceLimits.BytesMax);
            try
            {
                var pass = SettlePass.Plan(store, file.Inode, from, file.Merges, bytes);
                if (pass.Runs.Count == 0)
                {
                    if (pass.Next == 0) return;
                    from = pass.Next;
                    continue;
                }

                if (!await MoveAsync(file.Inode, pass, bytes, cancellation)) return;
                Settled++;
                if (!file.Merges) NoteMoved(file.Inode, pass.Bytes);
                if (pass.Next == 0) return;
                from = pass.Next;
            }
            finally
            {
                _buffers.Return(bytes);
            }
        }
    }

    /// <summary>When too many files are noted, a further file is merged only when it is idle. The same happens after a restart.</summary>
    private void NoteMoved(InodeId inode, long bytes)
    {
        if (_movedWhileBusy.Count < BusyFilesMax || _movedWhileBusy.ContainsKey(inode))
            _movedWhileBusy.AddOrUpdate(inode, bytes, (_, moved) => moved + bytes);
    }

    private async ValueTask<bool> MoveAsync(InodeId inode, SettlePass pass, byte[] bytes, CancellationToken cancellation)
    {
        // The nodes may still take a slice, into the space that is kept for the checkpoint.
        if (store.Space.AvailableBytes < pass.Bytes) return false;

        foreach (var run in pass.Runs)
        {
            var at = run.SliceOffset;
            foreach (var extent in run.Extents)
            {
                if (!extent.IsInline)
                {
                    var read = await store.ReadSliceAsync(
                        extent.Slice, extent.SliceOffset, bytes.AsMemory(at, extent.Length), cancellation);
                    if (read != StoreOutcome.Ok) return false;
                }

                at += extent.Length;
            }
        }

        var written = await store.WriteContentAsync(inode, bytes.AsMemory(0, pass.Bytes), null, cancellation);
        if (written.Outcome != StoreOutcome.Ok) return false;

        var move = new RelocateMutation(inode, pass.Runs, written.Slice);
        var outcome = await store.ExecuteAsync(move, CancellationToken.None);
        if (outcome == StoreOutcome.NoSpace) await store.ExecuteAsync(new AbandonMutation(written.Slice), CancellationToken.None);
        return outcome == StoreOutcome.Ok && move.Replaced > 0;
    }
}
