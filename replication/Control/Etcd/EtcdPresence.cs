using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// A value that is attached to a lease of etcd. The lease is renewed three times in its life. This process counts its life from when
/// the last answered renewal was sent, and subtracts a margin. So the presence ends here before it can end at etcd.
/// </summary>
/// <remarks>Any thread. The value belongs to this process as long as it is attached to the lease, whatever its version.</remarks>
internal sealed class EtcdPresence : IControlPresence
{
    /// <summary>The margin is a twentieth of a life. The clocks of two machines drift apart less than that in this time.</summary>
    private const int MarginPart = 20;

    /// <summary>A process that must end does not wait longer for an etcd that does not answer.</summary>
    private static readonly TimeSpan WithdrawalTimeout = TimeSpan.FromSeconds(2);

    private const int RenewalsPerLife = 3;
    private const int AttemptsPerLife = 12;

    private readonly EtcdStore _store;
    private readonly string _key;
    private readonly EtcdLease _lease;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _ended = new();
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ITimer _expiry;
    private readonly Task _renewals;

    private EtcdPresence(EtcdStore store, string key, EtcdLease lease, long sent, TimeProvider time, ILogger logger)
    {
        (_store, _key, _lease, _time, _logger) = (store, key, lease, time, logger);
        _expiry = time.CreateTimer(_ => Lose("it was not renewed in time"), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Extend(sent, lease.Life);
        _renewals = RenewAsync();
    }

    public Task Lost => _lost.Task;

    /// <summary>Null when the key has a value already.</summary>
    /// <exception cref="ControlPlaneException">The value may exist all the same. Then it disappears when its lease ends.</exception>
    public static async Task<EtcdPresence?> TryMakeAsync(
        EtcdStore store,
        string key,
        string json,
        TimeSpan timeToLive,
        TimeProvider time,
        ILogger logger,
        CancellationToken cancellation)
    {
        var sent = time.GetTimestamp();
        var lease = await store.GrantLeaseAsync((long)Math.Ceiling(timeToLive.TotalSeconds), cancellation);
        var made = false;
        try
        {
            made = await store.PutIfAbsentAsync(key, json, lease.Id, cancellation) is not null;
            return made ? new EtcdPresence(store, key, lease, sent, time, logger) : null;
        }
        finally
        {
            if (!made) await WithdrawAsync(key, lease, time, logger);
        }
    }

    public async ValueTask<bool> UpdateAsync(string json, CancellationToken cancellation)
    {
        if (_lost.Task.IsCompleted) return false;

        var updated = await _store.PutIfLeasedAsync(_key, json, _lease.Id, cancellation) is not null;
        if (!updated) Lose("it was removed");
        return updated;
    }

    public async ValueTask DisposeAsync()
    {
        if (_ended.IsCancellationRequested) return;

        await _ended.CancelAsync();
        await _renewals;
        await _expiry.DisposeAsync();
        _ended.Dispose();
        _lost.TrySetResult();
        await WithdrawAsync(_key, _lease, _time, _logger);
    }

    private static async Task WithdrawAsync(string key, EtcdLease lease, TimeProvider time, ILogger logger)
    {
        using var bound = new CancellationTokenSource(WithdrawalTimeout, time);
        try
        {
            await lease.RevokeAsync(bound.Token);
        }
        catch (Exception error) when (error is ControlPlaneException or OperationCanceledException)
        {
            Log.WithdrawalFailed(logger, key, error.Message);
        }
    }

    private async Task RenewAsync()
    {
        var wait = _lease.Life / RenewalsPerLife;
        try
        {
            while (!_lost.Task.IsCompleted)
            {
                await Task.Delay(wait, _time, _ended.Token);
                wait = await TryRenewAsync() ? _lease.Life / RenewalsPerLife : _lease.Life / AttemptsPerLife;
            }
        }
        catch (OperationCanceledException) when (_ended.IsCancellationRequested)
        {
            // Withdrawn.
        }
    }

    private async Task<bool> TryRenewAsync()
    {
        try
        {
            var sent = _time.GetTimestamp();
            var life = await _lease.RenewAsync(_ended.Token);
            if (life <= TimeSpan.Zero)
            {
                Lose("its lease has expired");
                return false;
            }

            // Another client may have removed the value but not the lease.
            if (await _store.FindAsync(_key, _ended.Token) is not { } value || value.Lease != _lease.Id)
            {
                Lose("it was removed");
                return false;
            }

            Extend(sent, life);
            return true;
        }
        catch (ControlPlaneException error)
        {
            Log.RenewalFailed(_logger, _key, error.Message);
            return false;
        }
    }

    private void Extend(long sent, TimeSpan life)
    {
        var left = life - life / MarginPart - _time.GetElapsedTime(sent);
        if (left > TimeSpan.Zero) _expiry.Change(left, Timeout.InfiniteTimeSpan);
        else Lose("its renewal took too long");
    }

    private void Lose(string cause)
    {
        if (_ended.IsCancellationRequested || !_lost.TrySetResult()) return;

        Log.PresenceLost(_logger, _key, cause);
    }
}
