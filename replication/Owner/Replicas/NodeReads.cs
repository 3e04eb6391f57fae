using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Reads blocks of a copy or a piece from one node, and checks them. What the node lacks becomes owed to it.</summary>
internal sealed class NodeReads(VolumeEpoch volume, OwedSlices owed, BlockChecksums checksums, TimeProvider time)
{
    private static readonly TimeSpan HedgeMin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan HedgeMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HedgeUnknown = TimeSpan.FromMilliseconds(50);

    private long _hedged;

    /// <summary>Reads that were also sent to another node, or answered from the rows, because the first node was slow.</summary>
    public long Hedged => Interlocked.Read(ref _hedged);

    public static async Task ReleaseLateAsync(Task<(Found Found, CachedRun? Run)> attempt) => (await attempt).Run?.Release();

    /// <summary>Waits for one of the attempts. True if that takes much longer than the node usually needs.</summary>
    public async Task<bool> IsSlowAsync(IEnumerable<Task> attempts, NodePeer last, CancellationToken cancellation)
    {
        var usual = last.Latency.Percentile95;
        var patience = usual == TimeSpan.Zero ? HedgeUnknown : usual * 2;
        if (patience < HedgeMin) patience = HedgeMin;
        if (patience > HedgeMax) patience = HedgeMax;

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var timer = Task.Delay(patience, time, waiting.Token);
        var first = await Task.WhenAny([.. attempts, timer]);
        await waiting.CancelAsync();
        if (first != timer) return false;

        cancellation.ThrowIfCancellationRequested();
        Interlocked.Increment(ref _hedged);
        return true;
    }

    /// <summary>The caller must release the run.</summary>
    /// <param name="start">In what the node stores.</param>
    public async ValueTask<(Found Found, CachedRun? Run)> AskAsync(
        NodePeer peer, Shard shard, SliceRef slice, int start, int length, CancellationToken cancellation)
    {
        var (sentAt, stored) = (time.GetTimestamp(), shard.Stored(slice));
        var asked = await AskAsync(peer, slice.Id, stored, start, length, isChecked: false, cancellation);

        // The node may have sent these bytes without checking them. Now it must check its copy, and it may find that the copy
        // on its disk is good.
        if (asked.Found == Found.Damaged) asked = await AskAsync(peer, slice.Id, stored, start, length, isChecked: true, cancellation);
        if (asked.Found == Found.Good) peer.Latency.Note(sentAt);
        if (asked.Found is Found.Damaged or Found.Absent) owed.Add(peer, slice, asked.Found == Found.Damaged);
        return asked;
    }

    private async ValueTask<(Found Found, CachedRun? Run)> AskAsync(
        NodePeer peer, SliceId slice, SliceRef stored, int start, int length, bool isChecked, CancellationToken cancellation)
    {
        var blocks = checksums.Find(stored.Id);
        var whole = start == 0 && length == stored.Length;
        var request = new ReadSliceRequest(volume.Volume, stored, start, length, blocks is null && !whole, isChecked);
        peer.ReadBegins();
        var answer = await peer.Slices.RequestAsync<ReadSliceRequest, ReadSliceReply>(FrameKind.ReadSlice, request, cancellation, length);
        peer.ReadEnds();

        var run = new CachedRun(slice, start, answer.Payload);
        var found = answer.Answered ? checksums.Judge(answer.Reply, stored, run, blocks, length) : Found.Nothing;
        if (found == Found.Good) return (found, run);

        run.Release();
        return (found, null);
    }
}
