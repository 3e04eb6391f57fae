namespace Gateway.Replication.Links;

/// <summary>The requests of a <see cref="NodeLinkSession"/> that wait for their replies.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class PendingRequests(NodeLinkOptions options, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, PendingRequest> _pending = [];
    private ulong _lastRequestId;
    private bool _abandoned;

    /// <summary>False if there are too many, or all were abandoned.</summary>
    public bool TryAdd(PendingRequest pending, out ulong id)
    {
        id = 0;
        lock (_gate)
        {
            if (_abandoned || _pending.Count >= options.RequestsMax) return false;
            id = ++_lastRequestId;
            _pending.Add(id, pending);
            return true;
        }
    }

    /// <summary>Null if no request has this id.</summary>
    public PendingRequest? Find(ulong id)
    {
        lock (_gate) return _pending.GetValueOrDefault(id);
    }

    public void Remove(ulong id)
    {
        lock (_gate) _pending.Remove(id);
    }

    public void AbandonAll()
    {
        PendingRequest[] abandoned;
        lock (_gate)
        {
            _abandoned = true;
            abandoned = [.. _pending.Values];
            _pending.Clear();
        }

        foreach (var pending in abandoned) pending.Abandon();
    }

    // A node that hangs keeps its connection open: only the age of a request reveals it.
    public async Task WatchAsync(CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(options.RequestTimeout / 4, time);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            var oldest = long.MaxValue;
            lock (_gate)
            {
                foreach (var pending in _pending.Values) oldest = Math.Min(oldest, pending.SentAt);
            }

            if (oldest != long.MaxValue && time.GetElapsedTime(oldest) > options.RequestTimeout)
                throw new IOException("a request timed out");
        }
    }
}
