namespace Gateway;

/// <summary>Paces a caller that asks again until something has passed, for a limited time. The time counts from its creation.</summary>
internal sealed class BoundedWait(TimeSpan durationMax, TimeSpan pause, TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();

    /// <summary>Waits until the next attempt is due. Returns false at once if the time is up.</summary>
    public async Task<bool> TryPauseAsync(CancellationToken cancellation)
    {
        if (time.GetElapsedTime(_began) >= durationMax) return false;

        await Task.Delay(pause, time, cancellation);
        return true;
    }
}
