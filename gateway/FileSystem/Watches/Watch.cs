using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Watches;

/// <summary>
/// Collects the changes below a directory for one open of it: CHANGE_NOTIFY of MS-SMB2 3.3.5.19, MS-FSA 2.1.5.10. It starts with the first
/// request, and buffers events between requests up to the size that this request gave.
/// </summary>
/// <remarks>Thread-safe. Requests complete in order, each with all buffered events.</remarks>
public sealed class Watch : IDisposable
{
    /// <summary>The limit on waiting requests.</summary>
    public const int RequestsMax = 512;

    /// <summary>The limit on buffered events, regardless of their size.</summary>
    public const int EventsMax = 1024;

    private readonly Lock _sync = new();
    private readonly LinkedList<Request> _requests = [];
    private readonly WatchTable _table;
    private readonly int _bytesMax;
    private List<WatchEvent> _events = [];
    private int _bytes;
    private bool _overflown;
    private WatchOutcome _end = WatchOutcome.Changed;

    internal Watch(WatchTable table, InodeId directory, ChangedParts filter, bool subtree, int bytesMax)
    {
        _table = table;
        Directory = directory;
        Filter = filter;
        Subtree = subtree;
        _bytesMax = bytesMax;
    }

    public InodeId Directory { get; }

    public ChangedParts Filter { get; }

    public bool Subtree { get; }

    /// <summary>Only changes in the subdirectories that this user may list are reported. Null reports all.</summary>
    public SecurityToken? Reader { get; set; }

    /// <summary>Returns the events since the last request, or waits for the next one.</summary>
    /// <param name="bytesMax">The most that the result may hold, counted as <see cref="WatchEvent.Bytes"/>; Overflow beyond that.</param>
    /// <param name="pending">Called before it waits, under no lock.</param>
    public async ValueTask<WatchResult> NextAsync(
        int bytesMax, Action? pending = null, CancellationToken cancellation = default)
    {
        var request = new Request(bytesMax);
        lock (_sync)
        {
            if (_end != WatchOutcome.Changed) return new WatchResult(_end, []);
            if (_requests.Count >= RequestsMax) return new WatchResult(WatchOutcome.TooMany, []);
            if (_requests.Count == 0 && (_events.Count > 0 || _overflown)) return Take(bytesMax);
            _requests.AddLast(request);
        }

        pending?.Invoke();

        // A cancellation continues on its own thread, so that it is answered before the client's next request.
        await ((Task)request.Answer.Task).WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (cancellation.IsCancellationRequested) Cancel(request);
        return await request.Answer.Task;
    }

    /// <summary>Ends the watch. Waiting requests complete with Closed.</summary>
    public void Dispose()
    {
        _table.Remove(this);
        End(WatchOutcome.Closed);
    }

    /// <summary>The first half of a rename waits for the second one.</summary>
    internal void Add(in WatchEvent happened)
    {
        Request? answered;
        WatchResult result;
        lock (_sync)
        {
            if (_end != WatchOutcome.Changed) return;
            Keep(happened);
            if (happened.Action == WatchAction.RenamedOldName || _requests.First is not { } first) return;
            _requests.RemoveFirst();
            answered = first.Value;
            result = Take(answered.BytesMax);
        }

        answered.Answer.TrySetResult(result);
    }

    /// <summary>Reports that there were changes, without saying which.</summary>
    internal void Overflow()
    {
        Request? answered;
        lock (_sync)
        {
            answered = _requests.First?.Value;
            if (answered is not null) _requests.RemoveFirst();
            (_events, _bytes, _overflown) = ([], 0, answered is null);
        }

        answered?.Answer.TrySetResult(new WatchResult(WatchOutcome.Overflow, []));
    }

    internal void End(WatchOutcome outcome)
    {
        Request[] ended;
        lock (_sync)
        {
            if (_end != WatchOutcome.Changed) return;
            _end = outcome;
            ended = [.. _requests];
            _requests.Clear();
            _events = [];
        }

        foreach (var request in ended) request.Answer.TrySetResult(new WatchResult(outcome, []));
    }

    private void Keep(in WatchEvent happened)
    {
        if (_overflown || (_events.Count > 0 && _events[^1].IsSameAs(happened))) return;

        _bytes += happened.Bytes;
        _overflown = _bytes > _bytesMax || _events.Count >= EventsMax;
        if (_overflown) _events = [];
        else _events.Add(happened);
    }

    private WatchResult Take(int bytesMax)
    {
        var fits = !_overflown && _bytes <= bytesMax;
        var result = fits ? new WatchResult(WatchOutcome.Changed, _events) : new WatchResult(WatchOutcome.Overflow, []);
        _events = [];
        _bytes = 0;
        _overflown = false;
        return result;
    }

    private void Cancel(Request request)
    {
        lock (_sync)
        {
            if (!_requests.Remove(request)) return;
        }

        request.Answer.TrySetResult(new WatchResult(WatchOutcome.Cancelled, []));
    }

    private sealed record Request(int BytesMax)
    {
        public TaskCompletionSource<WatchResult> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
