using Gateway.FileSystem;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication.Owner;
using Gateway.Settings;

namespace Gateway.Administration.Operations;

/// <summary>A path that an administrator has entered, in a volume that this gateway owns.</summary>
/// <param name="Tree">The files of the volume.</param>
/// <param name="Names">The path from the root of the volume.</param>
/// <param name="Inodes">The inodes, slices and rows of the file, or of everything below the directory.</param>
internal sealed record OwnedPath(
    string Volume, OwnedVolume Owned, FileTree Tree, IReadOnlyList<byte[]> Names, CollectedInodes Inodes)
{
    /// <summary>Returns null if the path does not exist.</summary>
    /// <exception cref="OperationException">Another gateway owns the volume.</exception>
    public static async Task<OwnedPath?> FindAsync(
        GatewayVolumes volumes, FileServer server, string path, CancellationToken cancellation)
    {
        var volume = VolumePath.VolumeOf(path, name => volumes.Find(name) is not null) ?? GatewayOptions.FirstVolume;
        if (server.Find(volume) is not { } tree || volumes.Find(volume)?.Owned is not { } owned)
            throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);

        // Buffered data belongs to the file too.
        await tree.FlushAsync();
        var names = VolumePath.Of(path, volume);
        var inodes = tree.Slices.Collect(names, cancellation);
        return inodes.Status == FileStatus.Ok ? new OwnedPath(volume, owned, tree, names, inodes) : null;
    }
}
