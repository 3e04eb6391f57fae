using Gateway.Replication;

namespace Gateway.Nfs.Rpc;

/// <summary>
/// Starts the calls of one connection that have long replies, as fast as the socket accepts the replies. So a reply is sent while it is in
/// the processor's cache, and replies for a slow client take no memory yet.
/// </summary>
/// <remarks>Any thread. A call that waits for a disk does not hold up the next. The connection limits the number of its calls.</remarks>
/// <param name="unsentBytes">
/// The unsent bytes of the connection's replies. <see cref="StartDue"/> must be called when they decrease.
/// </param>
internal sealed class LongCalls(Func<long> unsentBytes, Action<RpcContext, IRpcProgram> start) : IThreadPoolWorkItem
{
    public const int ReplyBytesMin = 256 << 10;

    /// <summary>Enough that the sender never waits for the next reply.</summary>
    public const int UnsentBytesMax = 2 << 20;

    /// <summary>One sends a reply while the other fills the next.</summary>
    public const int ThreadsMax = 2;

    private readonly Lock _gate = new();
    private readonly Queue<(RpcContext Call, IRpcProgram Program)> _waiting = new();
    private int _threads;

    private bool IsDue => _waiting.Count > 0 && unsentBytes() < UnsentBytesMax;

    public void Add(RpcContext call, IRpcProgram program)
    {
        lock (_gate) _waiting.Enqueue((call, program));
        StartDue();
    }

    public void StartDue()
    {
        lock (_gate)
        {
            if (_threads == ThreadsMax || !IsDue) return;
            _threads++;
        }

        Workers.Run(this);
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (TakeDue() is var (call, program)) start(call, program);
    }

    private (RpcContext Call, IRpcProgram Program)? TakeDue()
    {
        lock (_gate)
        {
            if (IsDue) return _waiting.Dequeue();

            _threads--;
            return null;
        }
    }
}
