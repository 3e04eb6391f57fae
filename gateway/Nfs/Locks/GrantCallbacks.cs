using System.Net;
using Gateway.FileSystem.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>
/// Sends callbacks to clients: grants of locks that they waited for, and the results of requests that they sent as messages.
/// </summary>
/// <remarks>
/// Threading: any. One loop per client with pending callbacks (ClientCallbacks), so that an unresponsive client does not delay others; at
/// most <see cref="CallsMax"/> run at once. Locks that wait are bounded by the lock table, messages by <see cref="MessagesMax"/>.
/// </remarks>
internal sealed class GrantCallbacks : IAsyncDisposable
{
    /// <summary>The number of clients that are called concurrently.</summary>
    public const int CallsMax = 64;

    /// <summary>Messages to one client that wait to be sent; further ones are dropped, and the client retries.</summary>
    public const int MessagesMax = 256;

    /// <summary>Clients with pending callbacks. Messages to further ones are dropped, and those clients retry.</summary>
    public const int ClientsMax = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<(IPAddress Address, IPAddress From), ClientCallbacks> _clients = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger<GrantCallbacks> _logger;

    public GrantCallbacks(GrantTimings timings, TimeProvider time, ILogger<GrantCallbacks> logger)
    {
        Timings = timings;
        Time = time;
        Pending = new PendingGrants(logger);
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

    public PendingGrants Pending { get; }

    /// <summary>The action that the lock table calls after granting the request. It queues the callback and returns at once.</summary>
    public Action<LockRequest> For(LockCall wanted, ByteRangeLocks locks, bool byMessage, bool isRestored = false) =>
        request => Add(new Grant(wanted, request, locks, byMessage) { IsRestored = isRestored });

    /// <inheritdoc cref="PendingGrants.AnsweredAsync"/>
    public ValueTask AnsweredAsync(byte[] cookie, Nlm4Status status, IPAddress address) => Pending.AnsweredAsync(cookie, status, address);

    /// <summary>Sends a message to the client's lock manager, once.</summary>
    public void Send(IPAddress address, IPAddress from, Nlm4Procedure procedure, Action<XdrWriter> write)
    {
        lock (_gate)
        {
            if (_clients.Count < ClientsMax || _clients.ContainsKey((address, from))) Client(address, from).Queue(procedure, write);
        }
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
            if (client.TryNext(Pending.Contains, Time.GetTimestamp(), out work)) return true;

            _clients.Remove(client.Key);
            return false;
        }
    }

    public void ReportLost(IPAddress address, string reason) => _logger.LockMessageLost(address, reason);

    private void Add(Grant grant)
    {
        lock (_gate)
        {
            Pending.Add(grant);
            Client(grant.Address, grant.From).Queue(grant);
        }
    }

    // Called with the gate held.
    private ClientCallbacks Client(IPAddress address, IPAddress from)
    {
        if (!_clients.TryGetValue((address, from), out var client))
            _clients[(address, from)] = client = new ClientCallbacks(this, address, from, _stop.Token);
        return client;
    }
}
