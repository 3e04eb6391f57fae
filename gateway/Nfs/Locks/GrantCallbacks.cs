using System.Diagnostics.CodeAnalysis;
using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;
using Gateway.Telemetry;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>
/// Sends callbacks to clients: grants of locks that they waited for, and the results of requests that they sent as messages.
/// </summary>
/// <remarks>
/// Threading: any. One loop per client with pending callbacks (ClientCallbacks), so that an unresponsive client does not delay others; at
/// most <see cref="CallsMax"/> run at once. Locks that wait are bounded by the lock table, messages by <see cref="MessagesMax"/>.
/// </remarks>
[SuppressMessage("Maintainability", "CA1506", Justification = "Holds the settings and queues of all callbacks.")]
internal sealed class GrantCallbacks : IAsyncDisposable
{
    /// <summary>The number of clients that are called concurrently.</summary>
    public const int CallsMax = 64;

    /// <summary>Messages to one client that wait to be sent; further ones are dropped, and the client retries.</summary>
    public const int MessagesMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<LockRequest, Grant> _pending = [];
    private readonly Dictionary<(IPAddress Address, IPAddress From), ClientCallbacks> _clients = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger<GrantCallbacks> _logger;

    public GrantCallbacks(GrantTimings timings, TimeProvider time, ILogger<GrantCallbacks> logger)
    {
        Timings = timings;
        Time = time;
        _logger = logger;
    }

    /// <summary>Where clients' port mappers listen.</summary>
    public int PortmapPort { get; init; } = PortmapProtocol.Port;

    /// <summary>Where clients may have a relay that gives callbacks the address they expect (ADR 47); null if none has.</summary>
    public int? RelayPort { get; init; }

    public GrantTimings Timings { get; }

    public TimeProvider Time { get; }

    /// <summary>Entered for each conversation with a client.</summary>
    public SemaphoreSlim Calls { get; } = new(CallsMax);

    /// <summary>Grants that their clients have not confirmed.</summary>
    public int PendingCount
    {
        get
        {
            lock (_gate) return _pending.Count;
        }
    }

    /// <summary>The action that the lock table calls after granting the request. It queues the callback and returns at once.</summary>
    public Action<LockRequest> For(LockCall wanted, ByteRangeLocks locks, bool byMessage) =>
        request => Add(new Grant(wanted, request, locks, byMessage));

    /// <summary>
    /// Cancels the callback, because the client knows of the lock or no longer wants it. A reply to a callback in flight is ignored. True
    /// if there was one.
    /// </summary>
    public bool Forget(LockRequest request)
    {
        lock (_gate) return _pending.Remove(request);
    }

    /// <summary>Drops the grants of a volume that has moved. Its clients retry at the new owner.</summary>
    public void Forget(ByteRangeLocks locks)
    {
        lock (_gate)
        {
            foreach (var (request, grant) in _pending.ToList())
            {
                if (ReferenceEquals(grant.Locks, locks)) _pending.Remove(request);
            }
        }
    }

    /// <summary>
    /// Drops the pending grants of a client that restarted or freed its locks, so that it may wait for the same locks again. Requests under
    /// its current state number are kept; 0 keeps none.
    /// </summary>
    public void Forget(byte[] client, int present)
    {
        lock (_gate)
        {
            foreach (var (request, _) in _pending.ToList())
            {
                if (request.IsOf(client, present)) _pending.Remove(request);
            }
        }
    }

    /// <summary>A client's GRANTED_RES to our message.</summary>
    public async ValueTask AnsweredAsync(byte[] cookie, Nlm4Status status, IPAddress address)
    {
        Grant? answered;
        lock (_gate)
        {
            answered = _pending.Values.FirstOrDefault(grant =>
                grant.ByMessage && grant.Address.Equals(address) && cookie.AsSpan().SequenceEqual(grant.Cookie));
        }

        if (answered is not null) await ConcludeAsync(answered, status);
    }

    /// <summary>Sends a message to the client's lock manager, once.</summary>
    public void Send(IPAddress address, IPAddress from, Nlm4Procedure procedure, Action<XdrWriter> write)
    {
        lock (_gate) Client(address, from).Queue(procedure, write);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task[] loops;
        lock (_gate) loops = [.. _clients.Values.Select(client => client.Completion)];
        await Task.WhenAll(loops);
        _stop.Dispose();
        Calls.Dispose();
    }

    /// <summary>The client's next callback, or the time to check again. False if none is left, which ends its loop.</summary>
    public bool TryNext(ClientCallbacks client, out CallbackWork work)
    {
        lock (_gate)
        {
            if (client.TryNext(IsPending, Time.GetTimestamp(), out work)) return true;

            _clients.Remove(client.Key);
            return false;
        }
    }

    /// <summary>The client has answered.</summary>
    public async ValueTask ConcludeAsync(Grant grant, Nlm4Status status)
    {
        // The client is in its own grace period, and is called again later.
        if (status == Nlm4Status.DeniedGracePeriod) return;
        if (!Take(grant)) return;

        _logger.GrantDelivered(grant.Address, status);
        if (status != Nlm4Status.Granted) await GiveUpAsync(grant, "it no longer wants the lock");
    }

    /// <summary>All attempts to notify the client have failed.</summary>
    public async ValueTask AbandonAsync(Grant grant, string reason)
    {
        if (Take(grant)) await GiveUpAsync(grant, reason);
    }

    public void ReportLost(IPAddress address, string reason) => _logger.LockMessageLost(address, reason);

    // A lock that the client certainly does not know of is released. One that it may believe it holds is kept until it unlocks or restarts.
    // A lock held too long causes a delay, but a lock held twice destroys data.
    private async ValueTask GiveUpAsync(Grant grant, string reason)
    {
        _logger.GrantUndeliverable(grant.Address, reason, grant.MayBeKnown);
        if (grant.MayBeKnown) return;

        var request = grant.Request;
        var status = await grant.Locks.UnlockAsync(request.Inode, request.Owner, request.Range);
        if (status == FileStatus.Unavailable) _logger.GrantUndeliverable(grant.Address, "the lock cannot be released now", true);
    }

    private bool Take(Grant grant)
    {
        lock (_gate) return IsPending(grant) && _pending.Remove(grant.Request);
    }

    private void Add(Grant grant)
    {
        lock (_gate)
        {
            _pending[grant.Request] = grant;
            Client(grant.Address, grant.From).Queue(grant);
        }
    }

    // Called with the gate held.
    private bool IsPending(Grant grant) =>
        _pending.TryGetValue(grant.Request, out var pending) && ReferenceEquals(pending, grant);

    // Called with the gate held.
    private ClientCallbacks Client(IPAddress address, IPAddress from)
    {
        if (!_clients.TryGetValue((address, from), out var client))
            _clients[(address, from)] = client = new ClientCallbacks(this, address, from, _stop.Token);
        return client;
    }
}
