using Gateway.Replication.Control;

namespace Gateway.Replication.Standby;

/// <summary>
/// Decides when a gateway that hangs must leave a volume to another (ADR 53). Its owner lease would not end by itself, because renewals
/// need no disk. The volume stays if no other gateway could do better.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class StallWatch(IControlPlane control, VolumeLifecycleOptions options, TimeProvider time)
{
    /// <summary>After so many looks at the same stall, any standby that works is better.</summary>
    internal const int PatientLooks = 6;

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private long _yieldedAt = long.MinValue;

    /// <summary>This gateway has left the volume for a stall a short time ago. It may stall again under the same load.</summary>
    public bool HasYieldedLately =>
        Volatile.Read(ref _yieldedAt) is var then and not long.MinValue && time.GetElapsedTime(then) < Remembered;

    /// <param name="looks">For how many looks the stall has lasted.</param>
    public static bool IsBetter(StandbyPresence standby, int looks) =>
        !standby.Failing && (standby is { Ready: true, Stalled: false } || looks > PatientLooks);

    /// <summary>True when the gateway must leave the volume; false when the watch is cancelled.</summary>
    /// <param name="isStuck">True while the work on the volume has stood still for seconds.</param>
    public async Task<bool> WaitAsync(Func<bool> isStuck, CancellationToken cancellation)
    {
        using var ticks = new PeriodicTimer(LookAgain, time);
        await using var onEnd = cancellation.UnsafeRegister(static timer => ((PeriodicTimer)timer!).Dispose(), ticks);
        for (var looks = 0; await ticks.WaitForNextTickAsync(CancellationToken.None);)
        {
            looks = Hangs() ? looks + 1 : 0;
            if (looks == 0 || !await IsAnyBetterAsync(looks, cancellation) || !Hangs()) continue;

            Volatile.Write(ref _yieldedAt, time.GetTimestamp());
            return true;
        }

        return false;

        bool Hangs() => isStuck() || options.DiskHangs();
    }

    // Not from the news: their watch may be at a member of etcd on the same disk. An answer also shows that an epoch can be claimed.
    private async Task<bool> IsAnyBetterAsync(int looks, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(AskTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            var standbys = await control.ListAsync(VolumeKeys.StandbysOf(options.Replication.Volume), either.Token);
            return standbys.Values.Values.Any(value =>
                ControlJson.Read<StandbyPresence>(value.Json) is { } found && found.Gateway != options.Gateway && IsBetter(found, looks));
        }
        catch (Exception silent) when (silent is ControlPlaneException or OperationCanceledException)
        {
            return false;
        }
    }
}
