using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Offline;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Moves the control plane of <c>up</c> from its file into the managed etcd. No gateway may run meanwhile.</summary>
/// <remarks>Calls throw <see cref="ControlPlaneException"/>.</remarks>
internal static class ControlMove
{
    /// <summary>Copies the values that the target does not have yet. The file does not change.</summary>
    public static async Task CopyAsync(string data, IControlPlane target, CancellationToken cancellation)
    {
        using var file = EmbeddedControlPlane.Open(ClusterControl.DirectoryIn(data));
        foreach (var (key, value) in (await file.ListAsync("", cancellation)).Values)
        {
            // A file that was restored from the export of a cluster describes machines that do not belong to the new one.
            // But the first invitation is made while the file is still in use.
            if (ControlKeys.Of(key).Life is KeyLife.Lasting or KeyLife.Transient || key == ControlKeys.Invitations)
                await target.CompareAndSetAsync(key, 0, value.Json, cancellation);
        }
    }

    /// <summary>
    /// Marks the file of a member as out of use, and creates it for that if there is none. A program that does not know machines, such as
    /// an older version, then refuses the directory instead of serving it a second time.
    /// </summary>
    public static async Task RetireAsync(string data, Guid cluster, CancellationToken cancellation)
    {
        using var file = EmbeddedControlPlane.Open(ClusterControl.DirectoryIn(data));
        var moved = new ClusterRecord { Format = ClusterRecord.FormatMoved, Cluster = cluster };
        var json = ClusterJson.Write(moved, ClusterJson.Default.ClusterRecord);
        var before = await file.ReadAsync(ClusterRecord.Key, cancellation);
        if (before?.Json != json) await file.CompareAndSetAsync(ClusterRecord.Key, before?.Version ?? 0, json, cancellation);
    }

    /// <summary>True if the directory has been that of a member. Takes no lock. A file that cannot be read counts as not retired.</summary>
    public static bool IsRetired(string data)
    {
        try
        {
            return OfflineControl.Read(ClusterControl.DirectoryIn(data)).Values.GetValueOrDefault(ClusterRecord.Key) is { } value
                && ClusterJson.Read(ClusterRecord.Key, value, ClusterJson.Default.ClusterRecord).Format == ClusterRecord.FormatMoved;
        }
        catch (Exception error) when (error is ControlPlaneException or StartException or DiskException or UnauthorizedAccessException)
        {
            // The gateway reports that when it opens the file.
            return false;
        }
    }
}
