using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>The links over which a node fetches slices of one volume from other nodes. Each is open while it is used.</summary>
/// <remarks>Any thread. Dispose it after the last fetch has ended.</remarks>
internal sealed class SourceLinks(LinkTrust trust, TimeProvider time) : IAsyncDisposable
{
    private const int LinksMax = 128;

    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<SliceSource, Entry> _links = [];
    private readonly CancellationTokenSource _closing = new();

    /// <exception cref="IOException">The source cannot be reached, or refuses.</exception>
    public async Task<LinkAnswer<ReadSliceReply>> FetchAsync(PullSliceRequest request, CancellationToken cancellation)
    {
        if (trust.Tls is { MayConnect: false }) throw new IOException("its certificate lacks the usage of a TLS client; issue a new one");
        var link = await Use(request.Source, request.Target.Volume).Link.Task.WaitAsync(cancellation);
        return await link.AskAsync<FetchSliceRequest, ReadSliceReply>(
            FrameKind.FetchSlice, request.Fetch, cancellation, request.Target.Slice.Length);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        Task closed;
        lock (_gate) closed = Task.WhenAll(_links.Values.Select(entry => entry.Running));
        await closed;
        _closing.Dispose();
    }

    private Entry Use(SliceSource source, Guid volume)
    {
        lock (_gate)
        {
            if (!_links.TryGetValue(source, out var entry))
            {
                if (_links.Count == LinksMax) throw new IOException($"it already has links to {LinksMax} nodes");
                var added = _links[source] = entry = new Entry();
                added.Running = Task.Run(() => RunAsync(source, volume, added));
            }

            entry.WasUsed = true;
            return entry;
        }
    }

    private async Task RunAsync(SliceSource source, Guid volume, Entry entry)
    {
        var options = new NodeLinkOptions
        {
            Node = source.Node,
            Volume = volume,
            Connector = new TcpNodeConnector(source.Host, source.Port),
            Trust = trust,
            RequestTimeout = SlicePulls.FetchTimeout,
        };
        try
        {
            await using var link = await SingleLink.ConnectAsync(LinkHandshake.FetchVersion, options, time, _closing.Token);
            entry.Link.SetResult(link);
            while (!link.Ended.IsCompleted && !_closing.IsCancellationRequested && TakeUse(entry))
                await link.Ended.WaitAsync(IdleMax, time, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception error) when (error is LinkRefusedException || LinkFailures.Includes(error))
        {
            entry.Link.TrySetException(new IOException((error as LinkRefusedException)?.Cause ?? error.Message, error));
        }
        finally
        {
            lock (_gate) _links.Remove(source);
        }
    }

    private bool TakeUse(Entry entry)
    {
        lock (_gate)
        {
            (var wasUsed, entry.WasUsed) = (entry.WasUsed, false);
            return wasUsed;
        }
    }

    private sealed class Entry
    {
        public TaskCompletionSource<SingleLink> Link { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Running { get; set; } = Task.CompletedTask;

        public bool WasUsed { get; set; }
    }
}
