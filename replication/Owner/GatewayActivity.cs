namespace Gateway.Replication.Owner;

/// <summary>
/// When clients last used any volume of a gateway. Its volumes share this, because the clients of one may depend on an address that moves
/// with another. Any thread.
/// </summary>
public sealed class GatewayActivity
{
    private long _at = long.MinValue;

    /// <summary>A timestamp of the boot-time clock.</summary>
    internal long At
    {
        get => Volatile.Read(ref _at);
        set => Volatile.Write(ref _at, value);
    }
}
