using Gateway.Cluster.Recovery;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Store;

namespace Gateway.Hosting.Following;

/// <summary>A volume of a second site, with the copy of the cluster's records that it has. One caller at a time.</summary>
/// <param name="Search">As it was when the volume was found.</param>
internal sealed record SiteVolume(PointSearch Search, FollowedVolume Store)
{
    private byte[] _row = [];

    public Guid Id => Search.Backup.Volume;

    /// <summary>What clients get. At an earlier time, it admits nobody who was taken off a share since.</summary>
    public IVolumeStore Served { get; set; } = Store;

    /// <summary>The last that could be read; null if there was none.</summary>
    public SavedRecords? Records { get; private set; }

    public void ReadRecords(RecordsSeal seal)
    {
        if (Store.Point is null || RecordsRow.Read(Store) is not { } row || row.AsSpan().SequenceEqual(_row)) return;

        // Records that cannot be read may have taken somebody's access away. They count as records that give none.
        (_row, Records) = (row, TryOpen(seal, row) ?? new SavedRecords(Store.Point.Time, ControlValues.None, ControlValues.None));
    }

    private static SavedRecords? TryOpen(RecordsSeal seal, byte[] row)
    {
        try
        {
            return seal.Open(row) is { Values.Volumes.Count: > 0 } records ? records : null;
        }
        catch (ControlPlaneException)
        {
            return null;
        }
    }
}
