using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>Writes the rows of lasting durable opens in the background, so that they survive the gateway (ADR 36).</summary>
/// <remarks>Thread-safe. Its lock is taken after that of an opened file, and nothing is called under it.</remarks>
internal sealed class OpenSaver(OpenTable table, TimeProvider clock, Func<FormatNeed, bool> allows)
{
    /// <summary>Opens that are in the sequencer together. They share a journal entry.</summary>
    private const int BatchMax = 256;

    /// <summary>An open is written in the first round after <see cref="Age"/>, so within a second.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(1) - Period;

    /// <summary>An older gateway would restore the row as a persistent open, and make other clients wait for it.</summary>
    private static readonly FormatNeed Need = new("a saved durable open", 4);

    private readonly Lock _sync = new();
    private readonly Dictionary<Open, long> _waitingSince = [];
    private readonly List<Open> _unerased = [];
    private ITimer? _timer;
    private bool _isStopped;
    private volatile bool _isHandingOver;

    public PersistentCounts Counts { get; } = new(table.Options.SavedOpensMax, table.Options.SavedOpensOfUserMax);

    /// <summary>The volume is being closed in good order: <see cref="SaveAllAsync"/> will be able to write.</summary>
    public bool IsHandingOver
    {
        get => _isHandingOver;
        set => _isHandingOver = value;
    }

    /// <summary>Saves the open when it is old enough.</summary>
    public void Add(Open open)
    {
        lock (_sync)
        {
            // An open counts as closed before it is removed, so it is never added after that.
            if (_isStopped || open.IsClosed) return;

            _waitingSince[open] = clock.GetTimestamp();
            _timer ??= StartTimer();
        }
    }

    public void Remove(Open open)
    {
        lock (_sync) _waitingSince.Remove(open);
    }

    /// <summary>
    /// Deletes the rows of an open that was closed while the nodes were unreachable. A later owner would restore it, with a lease that no
    /// change has broken since.
    /// </summary>
    public void EraseLater(Open open)
    {
        lock (_sync)
        {
            if (_isStopped) return;

            _unerased.Add(open);
            _timer ??= StartTimer();
        }
    }

    /// <summary>One round: saves the opens that are old enough. Completes when their rows are durable, or could not be written.</summary>
    public async Task SaveDueAsync()
    {
        await EraseAsync();
        await SaveAsync(ListOlderThan(Age).FindAll(open => !BufferedWrites.Exist(open)));
    }

    /// <summary>Saves all opens whatever their age, and first makes their files durable.</summary>
    public Task SaveAllAsync()
    {
        var opens = ListOlderThan(TimeSpan.Zero).ToLookup(BufferedWrites.Exist);
        return Task.WhenAll(EraseAsync(), SaveAsync(opens[false]), FlushAndSaveAsync());

        async Task FlushAndSaveAsync()
        {
            // The mutation leaves out a file that could not be flushed.
            await Task.WhenAll(opens[true].Select(open => open.Data.FlushAsync().AsTask()));
            await SaveAsync(opens[true]);
        }
    }

    public void Stop()
    {
        lock (_sync)
        {
            _isStopped = true;
            _waitingSince.Clear();
            _timer?.Dispose();
        }
    }

    private ITimer StartTimer() => clock.CreateTimer(_ => _ = RunRoundAsync(), null, Period, Timeout.InfiniteTimeSpan);

    // The next round is timed only now, so that rounds do not pile up while the nodes are slow. An idle volume has no timer.
    private async Task RunRoundAsync()
    {
        try
        {
            await SaveDueAsync();
        }
        finally
        {
            lock (_sync)
            {
                _timer?.Dispose();
                _timer = _isStopped || _waitingSince.Count + _unerased.Count == 0 ? null : StartTimer();
            }
        }
    }

    private List<Open> ListOlderThan(TimeSpan age)
    {
        if (!allows(Need)) return [];

        var now = clock.GetTimestamp();
        lock (_sync) return [.. _waitingSince.Where(pair => clock.GetElapsedTime(pair.Value, now) >= age).Select(pair => pair.Key)];
    }

    private async Task SaveAsync(IEnumerable<Open> opens)
    {
        foreach (var batch in opens.Chunk(BatchMax))
        {
            var outcomes = await Task.WhenAll(batch.Select(open => table.Store.ExecuteAsync(new SaveMutation(open)).AsTask()));

            // The nodes are full or unreachable. The next round tries again.
            if (outcomes.Any(outcome => outcome != StoreOutcome.Ok)) return;
        }
    }

    private Task EraseAsync()
    {
        Open[] closed;
        lock (_sync) closed = [.. _unerased];
        return Task.WhenAll(closed.Select(async open =>
        {
            if (await table.RecordAsync(open.Content.File, open.Deletion.Erase) != StoreOutcome.Ok) return;
            lock (_sync) _unerased.Remove(open);
        }));
    }
}
