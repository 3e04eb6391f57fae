using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>
/// Remembers who owns the root directory of a new volume: the user who created the volume, or else the user who started the
/// gateway. The control plane keeps it, because the first gateway that serves the volume creates the directory. This may not be the
/// gateway that was asked for the volume.
/// </summary>
/// <param name="owner">The uid for volumes without a known owner.</param>
internal sealed class VolumeRoots(IControlPlane control, uint owner)
{
    /// <summary>Must be called before the volume is created.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public Task SetOwnerAsync(string volume, uint uid, CancellationToken cancellation)
    {
        var json = ClusterJson.Write(new RootRecord { Owner = uid }, ClusterJson.Default.RootRecord);
        return SharingRecords.SetAsync(control, RootRecord.Prefix + volume, json, cancellation);
    }

    /// <summary>Called before the volume is deleted, because a later volume with its name may have another owner.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task ForgetOwnerAsync(IControlPlane control, string volume, CancellationToken cancellation)
    {
        var key = RootRecord.Prefix + volume;
        if (await control.ReadAsync(key, cancellation) is { } said) await control.DeleteAsync(key, said.Version, cancellation);
    }

    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">The record cannot be read.</exception>
    public async ValueTask<uint> FindOwnerAsync(string volume, CancellationToken cancellation)
    {
        var key = RootRecord.Prefix + volume;
        var said = await control.ReadAsync(key, cancellation);
        return said is null ? owner : ClusterJson.Read(key, said, ClusterJson.Default.RootRecord).Owner;
    }
}
