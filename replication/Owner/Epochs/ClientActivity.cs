namespace Gateway.Replication.Owner.Epochs;

/// <summary>
/// Finds out whether clients use a volume, from the rate of reads and changes. Probes and background work read too, but rarely.
/// </summary>
/// <remarks>Any thread may count. A lost count does no harm, and a busy volume only reads the field.</remarks>
internal sealed class ClientActivity(GatewayActivity gateway)
{
    private const int UsesMin = 5;
    private const long PeriodNanoseconds = 1_000_000_000;

    private int _uses;
    private long _periodFrom;

    public void Count()
    {
        if (_uses < UsesMin) _uses++;
    }

    /// <summary>True once for each period in which the gateway was in use. Only the steps of the owner call it, at each event.</summary>
    public bool EndsActivePeriod(long now)
    {
        if (now - _periodFrom < PeriodNanoseconds) return false;

        if (Interlocked.Exchange(ref _uses, 0) >= UsesMin) gateway.At = now;
        var isActive = gateway.At > _periodFrom;
        _periodFrom = now;
        return isActive;
    }
}
