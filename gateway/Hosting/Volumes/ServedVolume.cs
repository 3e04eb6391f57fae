using Gateway.Hosting.Serving;
using Gateway.Network.Addresses;
using Gateway.Nfs.Exports;
using Gateway.Replication.Owner;
using Gateway.Replication.Standby;
using Gateway.Replication.Store;

namespace Gateway.Hosting.Volumes;

/// <summary>Serves an owned volume: opens its files, and then directs clients to this gateway.</summary>
/// <remarks>The volume's lifecycle makes one call at a time.</remarks>
internal sealed class ServedVolume(string volume, FileServer server, IServiceAddress address) : IVolumeServer
{
    private readonly TaskCompletionSource<Exception?> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Completes when the volume is served for the first time, or with a failure that the user must fix. Does not complete if the
    /// volume was lost while it was opened, because the lifecycle tries again then.
    /// </summary>
    public Task<Exception?> FirstStart => _first.Task;

    public async Task StartAsync(OwnedVolume owned, CancellationToken cancellation)
    {
        await StartAsync(owned.Store, cancellation);
        if (server.Find(volume) is { } tree) tree.Jobs.Verifier = record => new VerifyJob(volume, owned, tree, record);
    }

    // Opens the files first, so that clients get answers as soon as they find the address.
    internal async Task StartAsync(IVolumeStore store, CancellationToken cancellation)
    {
        try
        {
            await server.OpenAsync(volume, store, cancellation);
            await address.TakeAsync(volume, cancellation);
            _first.TrySetResult(null);
        }
        catch (Exception failure) when (failure is StartException or ExportException)
        {
            _first.TrySetResult(failure);
            throw new VolumeServerException(failure.Message, failure);
        }
    }

    // If another gateway may have the address already, it is released first. In a clean stop it stays until running requests
    // are answered.
    public async Task<bool> StopAsync(ServerStop reason, CancellationToken cancellation)
    {
        var inGoodOrder = reason is ServerStop.Shutdown or ServerStop.HandOver;
        if (!inGoodOrder) await address.ReleaseAsync(volume, cancellation);
        var isFlushed = await server.CloseAsync(volume, inGoodOrder, inGoodOrder ? FallSilentAsync : null);
        if (inGoodOrder) await address.ReleaseAsync(volume, cancellation);
        return isFlushed;
    }

    // A client that sees its connection end tries again too early, and then backs off for seconds. So the address goes before the
    // connections, and the next owner resets them when it is ready. A client that it would not know of must be notified here (ADR 35).
    private async Task FallSilentAsync()
    {
        if (await address.RecordConnectionsAsync(volume)) await address.ReleaseAsync(volume, CancellationToken.None);
    }
}
