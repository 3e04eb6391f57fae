using Gateway.Replication.Owner;

namespace Gateway.Replication.Standby;

/// <summary>What a gateway runs while it owns a volume: the file server, with its addresses.</summary>
/// <remarks>The <see cref="VolumeLifecycle"/> makes one call at a time. It may start and stop the server any number of times.</remarks>
public interface IVolumeServer
{
    /// <summary>Starts the server. Completes when clients are answered.</summary>
    /// <param name="volume">Owned until <see cref="StopAsync"/> is called.</param>
    /// <param name="cancellation">
    /// The volume is lost, or the process stops. The server must give up; <see cref="StopAsync"/> is called next.
    /// </param>
    /// <exception cref="VolumeServerException">The server cannot start, for a reason that an administrator can fix.</exception>
    Task StartAsync(OwnedVolume volume, CancellationToken cancellation);

    /// <summary>
    /// Stops the server. After <see cref="ServerStop.Shutdown"/> and <see cref="ServerStop.HandOver"/> the volume still works until
    /// this call completes: the server finishes running requests and flushes what is buffered. It neither starts nor answers new
    /// requests. For all other reasons the volume no longer works: the server drops connections at once and answers nothing.
    /// </summary>
    /// <param name="cancellation">The time for finishing is over.</param>
    /// <returns>True when all writes that were acknowledged as buffered have been flushed.</returns>
    Task<bool> StopAsync(ServerStop reason, CancellationToken cancellation);
}

/// <summary>Why a server is stopped.</summary>
public enum ServerStop
{
    /// <summary>The process stops in good order.</summary>
    Shutdown,

    /// <summary>Another gateway will own the volume. Clients will find it at the same addresses.</summary>
    HandOver,

    /// <summary>Another gateway owns the volume already.</summary>
    Fenced,

    /// <summary>
    /// No majority of the nodes has acknowledged for a long time, and it cannot be found out whether another gateway owns the
    /// volume.
    /// </summary>
    LeaseLost,

    /// <summary>This process has violated an invariant, or the work on the volume has failed.</summary>
    Broken,

    /// <summary>A drill: the volume is left as if this process had crashed.</summary>
    Abandoned,

    /// <summary>The work on the volume, or the disk of this gateway, has stood still for seconds, and another gateway can serve.</summary>
    Stalled,
}
