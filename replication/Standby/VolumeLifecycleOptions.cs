using Gateway.Replication.Owner;

namespace Gateway.Replication.Standby;

/// <summary>Settings of a <see cref="VolumeLifecycle"/>.</summary>
public sealed record VolumeLifecycleOptions
{
    /// <summary>Longest name of a gateway, in bytes of UTF-8.</summary>
    public const int GatewayBytesMax = 64;

    public required ReplicationOptions Replication { get; init; }

    /// <summary>Name of this gateway. It must be unique in the cluster.</summary>
    public required string Gateway { get; init; }

    /// <summary>
    /// The addresses at which clients find the volume while this gateway owns it. They are announced in the control plane.
    /// </summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>
    /// Returns the leading volume of a volume: its owner is wanted to own that volume too. Null for a volume that leads or is
    /// independent. The answer may change at any time. Must not block.
    /// </summary>
    public Func<string, string?> LeaderOf { get; init; } = _ => null;

    /// <summary>
    /// Returns true if this gateway should own the volume only while no other one is ready, as when clients could not reach it here.
    /// The gateway then announces that it is not ready, takes over last, and hands the volume over. Must not block.
    /// </summary>
    public Func<bool> IsReluctant { get; init; } = () => false;

    /// <summary>Returns true while the disk of the rows fails or hangs. The gateway is reluctant then. Must not block.</summary>
    public Func<bool> DiskFails { get; init; } = () => false;

    /// <summary>
    /// Returns true while a write to that disk has lasted for seconds. The gateway then leaves the volume as a crash would, if another
    /// can serve it. Must not block.
    /// </summary>
    public Func<bool> DiskHangs { get; init; } = () => false;

    /// <summary>How long the control plane keeps this gateway's presences after its end, in whole seconds.</summary>
    public TimeSpan PresenceTimeToLive { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>
    /// How long an owner continues without a valid owner lease if it cannot find out whether another gateway owns the volume.
    /// </summary>
    public TimeSpan LeaseLostAfter { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>How long a server may take to finish running requests.</summary>
    public TimeSpan ServerStopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <exception cref="ArgumentException">A value is out of its bounds. The message names it.</exception>
    public void Validate()
    {
        Replication.Validate();
        if (Gateway.Length == 0 || Gateway.Contains('/') || System.Text.Encoding.UTF8.GetByteCount(Gateway) > GatewayBytesMax)
            throw new ArgumentException($"'{Gateway}' is not a valid gateway name.");
    }
}
