using Gateway.Replication;

namespace Gateway.Network.Sockets;

/// <summary>Reads the messages of one connection, for any protocol, and starts each of them.</summary>
/// <remarks>
/// Threading: one loop. It stops reading while the connection or the process has reached its memory limit. So data waits in the
/// client's socket instead of in this process.
/// </remarks>
/// <param name="assembler">Assembles messages from the bytes.</param>
/// <param name="answers">The answers of the same connection, which count for its limits.</param>
/// <param name="memory">The memory that the requests of all connections share.</param>
internal sealed class MessageReader<TMessage, TAnswer>(
    TcpConnection connection, IMessageAssembler<TMessage> assembler, AnswerQueue<TAnswer> answers, TransferBudget memory,
    TimeProvider time)
{
    /// <summary>After this many consecutive reads, a connection yields to others that wait for a thread.</summary>
    private const int ReadsPerTurn = 32;

    private readonly ReceivedBytes _input = new();
    private readonly ReceivePace _pace = new(time);
    private long _partialSince;
    private long _lastReadAt = time.GetTimestamp();

    /// <summary>The timestamp since when the rest of a message has been missing; 0 if none is.</summary>
    public long PartialSince => Volatile.Read(ref _partialSince);

    /// <summary>The timestamp at which the last bytes arrived, or at which the connection began.</summary>
    public long LastReadAt => Volatile.Read(ref _lastReadAt);

    /// <summary>While a message is started: whether bytes behind it have been received.</summary>
    public bool HasUnread => !_input.Unread.IsEmpty;

    /// <summary>Reads until the client closes the connection, the connection is stopped, or the assembler throws.</summary>
    /// <param name="start">Starts a complete message. The next message waits until this returns.</param>
    /// <param name="received">Gets the number of received bytes, for the statistics.</param>
    /// <param name="cancellation">The connection has ended. Ends the wait for memory.</param>
    /// <exception cref="IOException">The connection is broken or was aborted.</exception>
    public async Task RunAsync(Func<TMessage, ValueTask> start, Action<long> received, CancellationToken cancellation)
    {
        try
        {
            for (var reads = 0; !connection.IsStopped; reads++)
            {
                if (reads > ReadsPerTurn || !TryReceive(out var bytes))
                {
                    _input.Shrink();
                    if (_pace.TryBeginPause(assembler.Missing.Length)) await Task.Delay(ReceivePace.Pause, time, CancellationToken.None);
                    await connection.WaitToReceiveAsync();
                    reads = 0;
                    continue;
                }

                if (bytes == 0) break;

                received(bytes);
                Volatile.Write(ref _lastReadAt, time.GetTimestamp());
                Volatile.Write(ref _partialSince, 0);
                while (!TryStartAll(start, cancellation, out var waiting))
                {
                    _input.Shrink();
                    await waiting;
                }

                if (assembler.IsInMessage || !_input.Unread.IsEmpty) Volatile.Write(ref _partialSince, time.GetTimestamp());
            }
        }
        finally
        {
            _input.Clear();
        }
    }

    // The rest of a message that has its memory goes there without a copy.
    private bool TryReceive(out int bytes)
    {
        var missing = assembler.Missing;
        if (!connection.TryReceive(missing.IsEmpty ? _input.MakeRoom() : missing, out bytes)) return false;

        if (missing.IsEmpty)
        {
            _input.Add(bytes);
            _pace.Reset();
        }
        else
        {
            assembler.Fill(bytes);
            _pace.NoteRead(bytes);
        }

        return true;
    }

    /// <summary>Starts the messages that have arrived, behind one cork. Returns false with a step that has to be awaited first.</summary>
    private bool TryStartAll(Func<TMessage, ValueTask> start, CancellationToken cancellation, out ValueTask waiting)
    {
        using var cork = Cork.Set();
        waiting = default;
        while (Advance() is var step and not AssemblyStep.NeedBytes)
        {
            waiting = step == AssemblyStep.Complete ? start(assembler.Take()) : ReserveAsync(cancellation);
            if (!waiting.IsCompletedSuccessfully) return false;
            waiting.GetAwaiter().GetResult();
        }

        return true;
    }

    private AssemblyStep Advance()
    {
        var rest = _input.Unread;
        var step = assembler.Advance(ref rest);
        _input.Consume(_input.Unread.Length - rest.Length);
        return step;
    }

    private async ValueTask ReserveAsync(CancellationToken cancellation)
    {
        await answers.TakeRoomAsync(assembler.Charge, memory, cancellation);
        assembler.Reserve();
    }
}
