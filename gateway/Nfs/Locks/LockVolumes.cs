using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>The open volumes, as lock managers and status monitors see them. Threading: any.</summary>
internal sealed class LockVolumes(ExportTable exports, GrantCallbacks callbacks, ILogger<LockVolumes> logger)
{
    private readonly Lock _gate = new();
    private volatile ClientMonitors[] _volumes = [];

    /// <summary>
    /// The state number of the server's own status monitor. It is odd (up) and never changes: locks are rows and survive a restart of the
    /// server. So there is nothing to reclaim, nobody to notify, and no grace period.
    /// </summary>
    public int State => _volumes is [var first, ..] ? Math.Max(1, first.Hosts.State) : 1;

    /// <summary>Null when the volume has been closed.</summary>
    public ClientMonitors? Of(MonitorList hosts) => Array.Find(_volumes, volume => ReferenceEquals(volume.Hosts, hosts));

    /// <summary>The number of hosts that are known to hold locks, over all volumes.</summary>
    public int ClientCount => _volumes.Sum(volume => volume.Count);

    /// <summary>Stores the server's state number in a volume, and those of the hosts in their locks.</summary>
    public static async ValueTask<FileStatus> PrepareAsync(FileTree tree)
    {
        if (tree.IsCopy) return FileStatus.Ok;

        var status = (tree.Monitors.State & 1) == 0 ? await tree.Monitors.SetStateAsync(1) : FileStatus.Ok;
        return status == FileStatus.Ok ? await ClientMonitors.NumberLocksAsync(tree.Monitors) : status;
    }

    /// <summary>Adds a prepared volume before its first request.</summary>
    public void Open(FileTree tree)
    {
        // The hosts and waiting requests in a copy belong to another site, and must get no callback from here.
        if (tree.IsCopy) return;

        var monitors = new ClientMonitors(tree.Monitors, tree.Locks, callbacks, logger);
        SavedWaits.Restore(tree.Locks, callbacks);
        lock (_gate) _volumes = [.. _volumes, monitors];
    }

    /// <summary>Removes a volume, which is left to its next owner.</summary>
    public void Close(FileTree tree)
    {
        lock (_gate) _volumes = Array.FindAll(_volumes, volume => !ReferenceEquals(volume.Hosts, tree.Monitors));
    }

    /// <summary>Call when a host reports that it has restarted.</summary>
    public async ValueTask<FileStatus> RestartedAsync(RpcPeer peer, byte[] name, int state, bool isPrivileged)
    {
        foreach (var volume in _volumes)
        {
            var status = await volume.RestartedAsync(peer.Address, name, state, isPrivileged, Admits(volume, peer));
            if (status != FileStatus.Ok) return status;
        }

        return FileStatus.Ok;
    }

    /// <summary>Call when a host frees all its locks.</summary>
    public async ValueTask<FileStatus> ReleaseAsync(LockClient client, RpcPeer peer)
    {
        foreach (var volume in _volumes.Where(volume => !client.IsKnownByName || Admits(volume, peer)))
        {
            var status = await volume.ReleaseAsync(client);
            if (status != FileStatus.Ok) return status;
        }

        return FileStatus.Ok;
    }

    /// <summary>True if an export of some volume admits the host.</summary>
    public bool AnyAdmits(RpcPeer peer) => exports.VolumesOf(peer).Any();

    // Anybody can send a name. Only hosts that may use the volume free locks with it.
    private bool Admits(ClientMonitors volume, RpcPeer peer) => exports.VolumesOf(peer).Any(tree => tree.Monitors == volume.Hosts);
}
