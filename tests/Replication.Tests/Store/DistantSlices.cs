using System.Threading.Channels;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Store;

/// <summary>Answers each read on a thread of its own, on which the reader goes on. The threads live until the end.</summary>
internal sealed class DistantSlices(ISliceStorage slices) : ISliceStorage, IDisposable
{
    private readonly Channel<Action> _waiting = Channel.CreateUnbounded<Action>();
    private readonly TaskCompletionSource _end = new();

    public StoreSpace Space => slices.Space;

    public bool HasEnoughNodes => slices.HasEnoughNodes;

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source, byte contentClass, CancellationToken cancellation) =>
        slices.WriteSliceAsync(data, source, contentClass, cancellation);

    public ValueTask<SliceWriteResult> WriteCheckpointSliceAsync(ReadOnlyMemory<byte> data, CancellationToken cancellation) =>
        slices.WriteCheckpointSliceAsync(data, cancellation);

    public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
    {
        var answer = new TaskCompletionSource<StoreOutcome>();
        _waiting.Writer.TryWrite(() => answer.SetResult(slices.ReadSliceAsync(slice, offset, destination, cancellation).AsTask().Result));
        return new ValueTask<StoreOutcome>(answer.Task);
    }

    /// <summary>Answers until the reader has ended.</summary>
    public async Task AnswerAsync(Task reader)
    {
        while (await Task.WhenAny(reader, _waiting.Reader.WaitToReadAsync().AsTask()) != reader)
        {
            if (_waiting.Reader.TryRead(out var answer)) new Thread(() => Answer(answer)) { IsBackground = true }.Start();
        }
    }

    public void Dispose() => _end.SetResult();

    public ValueTask<StoreOutcome> VerifySliceAsync(SliceRef slice, CancellationToken cancellation) =>
        slices.VerifySliceAsync(slice, cancellation);

    public void Discard(ReadOnlySpan<SliceId> discarded) => slices.Discard(discarded);

    private void Answer(Action answer)
    {
        answer();
        _end.Task.Wait();
    }
}
