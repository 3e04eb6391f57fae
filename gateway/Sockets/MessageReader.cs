using System.Buffers;
using System.IO.Pipelines;
using Gateway.Replication;

namespace Gateway.Sockets;

/// <summary>Reads the messages of one connection, for any protocol, and starts each of them.</summary>
/// <remarks>
/// Threading: one loop. It stops reading while the connection or the process has reached its memory limit. So data waits in the
/// client's socket instead of in this process.
/// </remarks>
/// <param name="assembler">Makes messages from the bytes.</param>
/// <param name="answers">The answers of the same connection, which count for its limits.</param>
/// <param name="memory">The memory that the requests of all connections share.</param>
internal sealed class MessageReader<TMessage, TAnswer>(
    PipeReader input, IMessageAssembler<TMessage> assembler, AnswerQueue<TAnswer> answers, TransferBudget memory, TimeProvider time)
{
    private long _partialSince;
    private long _lastReadAt = time.GetTimestamp();
    private volatile bool _stopping;

    /// <summary>The timestamp since when the rest of a message has been missing; 0 if none is.</summary>
    public long PartialSince => Volatile.Read(ref _partialSince);

    /// <summary>The timestamp at which the last bytes arrived, or at which the connection began.</summary>
    public long LastReadAt => Volatile.Read(ref _lastReadAt);

    /// <summary>Stops reading.</summary>
    public void Stop()
    {
        _stopping = true;
        input.CancelPendingRead();
    }

    /// <summary>Reads until the client closes the connection, the reader is stopped, or the assembler throws.</summary>
    /// <param name="start">Starts a complete message. The next message waits until this returns.</param>
    /// <param name="received">Gets the number of consumed bytes, for the statistics.</param>
    /// <param name="cancellation">The connection has ended. Ends the wait for memory.</param>
    public async Task RunAsync(Func<TMessage, ValueTask> start, Action<long> received, CancellationToken cancellation)
    {
        while (!_stopping)
        {
            var read = await input.ReadAsync(CancellationToken.None);
            if (read.IsCanceled) break;

            var rest = read.Buffer;
            var arrived = rest.Length;
            Volatile.Write(ref _lastReadAt, time.GetTimestamp());
            Volatile.Write(ref _partialSince, 0);
            while (!TryStartAll(ref rest, start, cancellation, out var waiting)) await waiting;

            received(arrived - rest.Length);
            var isPartial = assembler.IsInMessage || !rest.IsEmpty;
            input.AdvanceTo(rest.Start, rest.End);
            if (isPartial) Volatile.Write(ref _partialSince, time.GetTimestamp());
            if (read.IsCompleted) break;
        }
    }

    /// <summary>Starts the messages that have arrived, behind one cork. Returns false with a step that has to be awaited first.</summary>
    private bool TryStartAll(
        ref ReadOnlySequence<byte> rest, Func<TMessage, ValueTask> start, CancellationToken cancellation, out ValueTask waiting)
    {
        using var cork = Cork.Set();
        waiting = default;
        while (assembler.Advance(ref rest) is var step and not AssemblyStep.NeedBytes)
        {
            waiting = step == AssemblyStep.Complete ? start(assembler.Take()) : ReserveAsync(cancellation);
            if (!waiting.IsCompletedSuccessfully) return false;
            waiting.GetAwaiter().GetResult();
        }

        return true;
    }

    private async ValueTask ReserveAsync(CancellationToken cancellation)
    {
        await answers.TakeRoomAsync(assembler.Charge, memory, cancellation);
        assembler.Reserve();
    }
}
