using Gateway.FileSystem.Opens.Leased;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Sessions;

/// <summary>The calls to the client of one session. It has one slot, and tells that a lock may be free. Any thread.</summary>
/// <remarks>A notice is only a hint: a client that misses one asks for its lock again after a while.</remarks>
internal sealed class BackChannel(uint minorVersion, TimeProvider time)
{
    private const int AttemptsMax = 8;

    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(10);

    /// <summary>Linux answers DELAY while it sets the session up. The pause doubles.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();

    /// <summary>The waits of a client are limited, and each is here once.</summary>
    private readonly HashSet<LeasedState> _due = [];

    private volatile RpcPeer? _peer;
    private volatile bool _isLost;
    private bool _isSending;
    private uint _sequence;

    public Nfs4Callback Callback { get; set; }

    /// <summary>The client has bound a connection to it at some time.</summary>
    public bool IsWanted { get; private set; }

    public bool IsUp => !_isLost && _peer is { IsAlive: true } && Callback.Credentials is not null;

    public Nfs4SessionFaults Faults =>
        !IsWanted ? Nfs4SessionFaults.None
        : _isLost ? Nfs4SessionFaults.BackChannelFault
        : _peer is { IsAlive: true } ? Nfs4SessionFaults.None
        : Nfs4SessionFaults.CallbackPathDown;

    /// <summary>That of a restored session. The number of its slot is unknown, so the client must create another session.</summary>
    public static BackChannel Lost(bool isWanted, TimeProvider time) => new(1, time) { IsWanted = isWanted, _isLost = true };

    public void Bind(RpcPeer peer) => (_peer, IsWanted) = (peer, true);

    public void Unbind() => _peer = null;

    public void Notify(UInt128 session, LeasedState wait)
    {
        lock (_gate)
        {
            if (!_due.Add(wait) || _isSending) return;
            _isSending = true;
        }

        _ = Task.Run(() => SendAllAsync(session));
    }

    private async Task SendAllAsync(UInt128 session)
    {
        while (Take() is { } wait)
        {
            for (var attempt = 0; attempt < AttemptsMax && !wait.IsEnded && await SendAsync(session, wait); attempt++)
                await Task.Delay(FirstPause * (1 << attempt), time);
        }
    }

    private LeasedState? Take()
    {
        lock (_gate)
        {
            var next = _due.FirstOrDefault();
            _isSending = next is not null && _due.Remove(next);
            return next;
        }
    }

    // True if it is to be sent again.
    private async Task<bool> SendAsync(UInt128 session, LeasedState wait)
    {
        if (_isLost || _peer?.Callbacks is not { } connection || Callback is not { Credentials: { } credentials } callback) return false;
        var call = new NotifyLock4Call(
            minorVersion, session, unchecked(_sequence + 1), wait.Handle, new Nfs4Owner(wait.Client, wait.Owner.Owner.ToArray()));
        using var patience = new CancellationTokenSource(ReplyMax, time);
        var calling = connection.CallAsync(
            callback.Program, NotifyLock4Call.Version, Nfs4Protocol.CompoundProcedure, credentials, call.Write, patience.Token);
        await ((Task)calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var answer = calling.IsCompletedSuccessfully ? await calling : null;
        var status = answer is { Succeeded: true } ? NotifyLock4Call.ReadSequenceStatus(answer.Value.Results) : null;
        if (status == Nfs4Status.Ok) _sequence = call.Sequence;

        // The client does not know a new session until our reply has arrived. Without an answer, the number of the slot is unknown.
        if (status is Nfs4Status.Delay or Nfs4Status.BadSession) return true;
        _isLost = answer is null || status is not (Nfs4Status.Ok or null);
        return false;
    }
}
