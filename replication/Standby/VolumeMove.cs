using Gateway.Replication.Control;

namespace Gateway.Replication.Standby;

/// <summary>The result of a request to move a volume.</summary>
public enum MoveOutcome
{
    /// <summary>The gateway serves the volume.</summary>
    Moved,

    /// <summary>No gateway with this name stands by for the volume.</summary>
    NotThere,

    /// <summary>The gateway is not caught up with the journal yet.</summary>
    NotReady,

    /// <summary>Another request was made at the same time and has replaced this one.</summary>
    Overtaken,

    /// <summary>
    /// The gateway did not take the volume over in time. The request is withdrawn. The old owner continues, or takes the volume
    /// back.
    /// </summary>
    NotTaken,

    /// <summary>The gateway serves the volume only if no other one can.</summary>
    Reluctant,
}

/// <summary>
/// Moves a volume by recording which gateway is wanted. The owner sees this and hands the volume over. The wanted gateway sees
/// that the volume is free and takes it over.
/// </summary>
internal sealed class VolumeMove(IControlPlane control, string volume, TimeProvider time)
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);

    /// <summary>The volume that this one follows; null for none.</summary>
    public string? Leader { get; init; }

    /// <summary>The request is withdrawn after the move, and replaces no other one.</summary>
    public bool IsOnce { get; init; }

    public async Task<MoveOutcome> RunAsync(string gateway, CancellationToken cancellation)
    {
        var before = await control.ReadAsync(VolumeKeys.PlacementOf(volume), cancellation);
        var owner = await ReadAsync<OwnerPresence>(VolumeKeys.OwnerOf(volume), cancellation);
        if (owner?.Gateway != gateway && await FindObstacleAsync(gateway, cancellation) is { } obstacle) return obstacle;

        if (Leader is not null) return await FollowAsync(Leader, gateway, cancellation);
        if (IsOnce && before is not null) return MoveOutcome.Overtaken;

        var wish = await control.CompareAndSetAsync(
            VolumeKeys.PlacementOf(volume), before?.Version ?? 0, ControlJson.Write(new Placement(gateway)), cancellation);
        if (wish is null) return MoveOutcome.Overtaken;

        var isMoved = owner?.Gateway == gateway || await IsServedByAsync(gateway, cancellation);
        if (!isMoved || IsOnce) await WithdrawAsync(wish.Version, before, cancellation);
        return isMoved ? MoveOutcome.Moved : MoveOutcome.NotTaken;
    }

    public async Task<bool> TryClearAsync(CancellationToken cancellation)
    {
        foreach (var key in new[] { volume, Leader }.OfType<string>().Select(VolumeKeys.PlacementOf))
        {
            if (await control.ReadAsync(key, cancellation) is { } wish && !await control.DeleteAsync(key, wish.Version, cancellation))
                return false;
        }

        return true;
    }

    private async Task<MoveOutcome?> FindObstacleAsync(string gateway, CancellationToken cancellation)
    {
        var standby = await ReadAsync<StandbyPresence>(VolumeKeys.StandbyOf(volume, gateway), cancellation);
        if (standby is null) return MoveOutcome.NotThere;
        if (standby.Ready) return null;
        return standby.Reluctant ? MoveOutcome.Reluctant : MoveOutcome.NotReady;
    }

    private async Task<MoveOutcome> FollowAsync(string leader, string gateway, CancellationToken cancellation)
    {
        var outcome = await new VolumeMove(control, leader, time) { IsOnce = IsOnce }.RunAsync(gateway, cancellation);
        return outcome != MoveOutcome.Moved || await IsServedByAsync(gateway, cancellation) ? outcome : MoveOutcome.NotTaken;
    }

    private async Task<TValue?> ReadAsync<TValue>(string key, CancellationToken cancellation)
        where TValue : class =>
        await control.ReadAsync(key, cancellation) is { } found ? ControlJson.Read<TValue>(found.Json) : null;

    private async Task<bool> IsServedByAsync(string gateway, CancellationToken cancellation)
    {
        var key = VolumeKeys.OwnerOf(volume);
        using var timeout = new CancellationTokenSource(Longest, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            await foreach (var view in control.WatchAsync(key, either.Token))
            {
                var found = view.Values.GetValueOrDefault(key);
                if (found is not null && ControlJson.Read<OwnerPresence>(found.Json)?.Gateway == gateway) return true;
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The time is over.
        }

        return false;
    }

    private async Task WithdrawAsync(long version, ControlValue? before, CancellationToken cancellation)
    {
        var key = VolumeKeys.PlacementOf(volume);
        if (before is null) await control.DeleteAsync(key, version, cancellation);
        else await control.CompareAndSetAsync(key, version, before.Json, cancellation);
    }
}
