using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>The moves of trays that are under way. Most of a short move is waiting, so many run at once.</summary>
/// <remarks>One loop.</remarks>
/// <param name="ended">Called when a move has ended. Must not block.</param>
internal sealed class TrayMoves(ITraySite site, Action ended, TimeProvider time)
{
    private const int RunningMax = 64;

    /// <summary>Each takes up to a 64th of a node.</summary>
    private const int BalancingMax = 4;

    /// <summary>More are not started while the running ones have this much to move: an urgent one would have to share with them.</summary>
    private const long RunningBytesMax = 2L << 30;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(3);

    /// <summary>Until the nodes have reported what the last moves did, further ones would overshoot, and content would swing.</summary>
    private static readonly TimeSpan ReportsAfter = TimeSpan.FromSeconds(2.5);

    private readonly TrayMove _move = new(site, TrayRules.Correct);
    private readonly Dictionary<TrayId, (TrayChange Change, Task<bool> Running)> _running = [];
    private readonly Dictionary<TrayId, long> _failedAt = [];

    /// <summary>Moves that have ended since the last reports.</summary>
    private readonly Queue<(TrayChange Change, long EndedAt)> _unreported = [];
    private long _endedAt = time.GetTimestamp();

    /// <summary>The last move that ended has failed.</summary>
    public bool HasFailed { get; private set; }

    public IEnumerable<TrayChange> Running => _running.Values.Select(move => move.Change);

    public bool IsBusy(TrayId tray) => _running.ContainsKey(tray) || _failedAt.ContainsKey(tray);

    /// <summary>To be called before the rows are read. Throws what a move has thrown.</summary>
    public async Task CollectAsync()
    {
        foreach (var tray in _failedAt.Where(failed => time.GetElapsedTime(failed.Value) > RetryAfter).ToList()) _failedAt.Remove(tray.Key);
        while (_unreported.TryPeek(out var oldest) && time.GetElapsedTime(oldest.EndedAt) >= ReportsAfter) _unreported.Dequeue();
        foreach (var (tray, move) in _running.Where(move => move.Value.Running.IsCompleted).ToList())
        {
            _running.Remove(tray);
            if (move.Change.Bytes != 0) _unreported.Enqueue((move.Change, _endedAt = time.GetTimestamp()));
            HasFailed = !await move.Running;
            if (HasFailed) _failedAt[tray] = time.GetTimestamp();
        }
    }

    /// <summary>Starts as many of the due changes as may run. True if one had no nodes to go to.</summary>
    public bool Start(IEnumerable<DueTray> due, TrayPlan plan, CancellationToken cancellation)
    {
        foreach (var earlier in Running.Concat(_unreported.Select(move => move.Change))) plan.NoteUnreported(earlier);

        var isStuck = false;
        var mayBalance = Running.All(change => change.Bytes == 0) && time.GetElapsedTime(_endedAt) >= ReportsAfter;
        foreach (var (tray, bytes, isCold, reason) in due.TakeWhile(_ => _running.Count < RunningMax))
        {
            if (!HasRoom(reason) || reason == MoveReason.Balance && !mayBalance) continue;

            var change = bytes == 0 ? new TrayChange(tray, [], reason, 0)
                : reason == MoveReason.Balance ? plan.Balance(tray, bytes)
                : plan.Decide(tray, bytes, isCold, reason);
            if (change is not null) _running[tray.Id] = (change, RunAsync(change, cancellation));
            isStuck |= change is null && reason != MoveReason.Balance;
        }

        return isStuck;
    }

    /// <summary>Waits for the moves, which must have been cancelled.</summary>
    public async Task EndAsync() =>
        await ((Task)Task.WhenAll(_running.Values.Select(move => move.Running))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private bool HasRoom(MoveReason reason) => reason == MoveReason.Balance
        ? Running.Count(change => change.Bytes != 0) < BalancingMax
        : Running.Where(change => change.Reason <= reason).Sum(change => change.Bytes) < RunningBytesMax;

    private Task<bool> RunAsync(TrayChange change, CancellationToken cancellation)
    {
        var running = Task.Run(() => _move.RunAsync(change, cancellation), cancellation);
        _ = running.ContinueWith(_ => ended(), cancellation, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return running;
    }
}
