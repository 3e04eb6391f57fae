using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations;

/// <summary>The files and the status of a volume that this gateway serves.</summary>
internal sealed record OwnedFiles(FileTree Tree, VolumeStatus Status)
{
    /// <exception cref="OperationException">The volume does not exist, or this gateway does not serve it.</exception>
    public static async Task<OwnedFiles> RequireAsync(GatewayParts gateway, string volume, CancellationToken cancellation)
    {
        var status = (await gateway.Volumes.RequireAsync(volume, cancellation)).Status;
        return new OwnedFiles(gateway.Server.Find(volume) ?? throw OtherOwner.Of(volume, status), status);
    }
}
