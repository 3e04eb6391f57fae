using Gateway.Replication.Owner;
using Gateway.Replication.Standby;

namespace Gateway.Cluster.Recovery;

/// <summary>Keeps the <see cref="SavedRecords"/> of a volume while it is served. Clients never wait for that.</summary>
internal sealed class RecordedVolume(string name, IVolumeServer server, RecordsKeeper keeper) : IVolumeServer
{
    public async Task StartAsync(OwnedVolume volume, CancellationToken cancellation)
    {
        await server.StartAsync(volume, cancellation);
        keeper.Begin(name, volume.Store);
    }

    // After a shutdown there may be no next owner that saves the last change.
    public async Task<bool> StopAsync(ServerStop reason, CancellationToken cancellation)
    {
        if (reason == ServerStop.Shutdown) await keeper.EndAsync(name, finishes: true);
        try
        {
            return await server.StopAsync(reason, cancellation);
        }
        finally
        {
            await keeper.EndAsync(name, finishes: false);
        }
    }
}
