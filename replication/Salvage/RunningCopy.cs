using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Salvage;

/// <summary>A copy on a <see cref="RunningNode"/>.</summary>
internal sealed class RunningCopy(SingleLink link, RequestHeader header, CopyHead head) : ISurveyedCopy
{
    /// <summary>An owner that has not been heard for so long has no lease.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    public CopyHead Head => head;

    /// <param name="link">Belongs to the copy from now on, and is closed if this fails.</param>
    public static async Task<RunningCopy> OpenAsync(string node, Guid volume, SingleLink link, TimeProvider time, CancellationToken stop)
    {
        try
        {
            var header = new RequestHeader(volume, 0, 0, 0, link.Incarnation, 0);
            var ask = new TailRequest { Header = header, FromIndex = TailRequest.NoEntries, BytesMax = TailRequest.BytesMaxLimit };
            var tail = await link.AskJournalAsync<TailReply>(ask, stop);
            if (MayHaveOwner(tail))
            {
                // A node that has just started reports a heartbeat too, but no second one.
                await Task.Delay(Silence * 1.1 - TimeSpan.FromMilliseconds(tail.SinceHeartbeatNanoseconds / 1e6), time, stop);
                tail = await link.AskJournalAsync<TailReply>(ask, stop);
            }

            var end = await FetchAsync(link, header, tail.Header.FlushedIndex + 1, stop);
            return new RunningCopy(link, header, new CopyHead
            {
                Node = node,
                Volume = volume,
                Incarnation = link.Incarnation,
                Epoch = tail.Header.PromisedEpoch,
                Generation = tail.Header.ConfigGeneration,
                IsIncomplete = end.Header.Limbo != LimboReason.None,
                BaseIndex = end.Base.Index,
                Last = end.Previous ?? new EntryId(tail.Header.FlushedIndex, 0),
                HasOwner = MayHaveOwner(tail),
            });
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    public async Task<ReadOnlyMemory<JournalEntry>> ReadEntriesAsync(ulong from, CancellationToken cancellation) =>
        (await FetchAsync(link, header, from, cancellation)).Entries;

    public async Task<byte[]?> ReadSliceAsync(SliceRef slice, CancellationToken cancellation)
    {
        var request = new ReadSliceRequest(head.Volume, slice, 0, slice.Length, WantBlockCrcs: false, Checked: false);
        var answer = await link.AskAsync<ReadSliceRequest, ReadSliceReply>(FrameKind.ReadSlice, request, cancellation, slice.Length);
        var bytes = answer.Payload.Bytes.ToArray();
        answer.Payload.Release();
        return answer.Reply.Outcome == NodeOutcome.Ok && Crc32C.Compute(bytes) == slice.Crc32C ? bytes : null;
    }

    public Task FenceAsync(VolumeRecord record, CancellationToken cancellation) => link.AskJournalAsync<NewEpochReply>(
        new NewEpochRequest { Header = header with { Epoch = record.Epoch, ConfigGeneration = record.ConfigGeneration } }, cancellation);

    public ValueTask DisposeAsync() => link.DisposeAsync();

    public async Task<Predicate<SliceId>?> ListSlicesAsync(CancellationToken cancellation)
    {
        var runs = new List<SliceRun>();
        while (true)
        {
            var from = runs is [.., { Last: var last }] ? new SliceId(last.Epoch, last.Sequence + 1) : default;
            var request = new InventoryRequest(head.Volume, from, FrameLimits.InventoryRunsMax);
            var reply = (await link.AskAsync<InventoryRequest, InventoryReply>(FrameKind.Inventory, request, cancellation)).Reply;
            if (reply.Outcome != NodeOutcome.Ok) throw new IOException($"node {head.Node} cannot list its slices: {reply.Outcome}");

            runs.AddRange(reply.Runs.Span);
            if (reply.Complete || reply.Runs.IsEmpty) break;
        }

        var firsts = runs.ConvertAll(run => run.First);
        return runs.Count == 0 ? null : id => firsts.BinarySearch(id) is var at && (at >= 0 || ~at > 0 && runs[~at - 1].Last >= id);
    }

    private static bool MayHaveOwner(TailReply reply) =>
        reply.ReleasedEpoch < reply.HeartbeatEpoch && reply.SinceHeartbeatNanoseconds < Silence.TotalNanoseconds;

    private static Task<FetchReply> FetchAsync(SingleLink link, RequestHeader header, ulong from, CancellationToken cancellation) =>
        link.AskJournalAsync<FetchReply>(
            new FetchRequest { Header = header, FromIndex = from, ToIndex = ulong.MaxValue, BytesMax = FetchRequest.DefaultBytesMax },
            cancellation);
}
