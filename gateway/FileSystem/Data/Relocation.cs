using Gateway.FileSystem.Changes;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>Copies runs of extents into one new slice, and lets the file refer to that.</summary>
internal sealed class Relocation(IVolumeStore store, InodeId inode, IReadOnlyList<RelocatedRun> runs)
{
    public const int ExtentsMax = 1024;

    /// <inheritdoc cref="RelocateMutation.IsCleaning"/>
    public bool IsCleaning { get; init; }

    /// <summary>The slice that could not be read.</summary>
    public SliceId? Unreadable { get; private set; }

    /// <param name="buffer">Has the inline bytes in their places already.</param>
    public async Task<StoreOutcome> RunAsync(byte[] buffer, CancellationToken cancellation)
    {
        // The nodes may still take a slice, into the space that is kept for the checkpoint.
        var bytes = buffer.AsMemory(0, runs[^1].SliceOffset + runs[^1].Bytes);
        if (store.Space.AvailableBytes < bytes.Length) return StoreOutcome.NoSpace;
        if (await ReadAsync(bytes, cancellation) is not StoreOutcome.Ok and var failure) return failure;

        var written = await store.WriteContentAsync(inode, bytes, null, cancellation);
        if (written.Outcome != StoreOutcome.Ok) return written.Outcome;

        var move = new RelocateMutation(inode, runs, written.Slice) { IsCleaning = IsCleaning };
        var outcome = await store.ExecuteAsync(move, CancellationToken.None);
        if (outcome == StoreOutcome.NoSpace) await store.ExecuteAsync(new AbandonMutation(written.Slice), CancellationToken.None);
        return outcome;
    }

    private async Task<StoreOutcome> ReadAsync(Memory<byte> bytes, CancellationToken cancellation)
    {
        var pieces =
            from run in runs
            from extent in run.Extents
            where !extent.IsInline
            select new SlicePiece(extent.Slice, extent.SliceOffset, run.SliceOffset + (int)(extent.Start - run.Start), extent.Length);
        (var outcome, Unreadable) = await SlicePieces.ReadAsync(store, [.. pieces], bytes, cancellation);
        return outcome;
    }
}
