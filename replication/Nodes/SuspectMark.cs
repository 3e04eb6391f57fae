using Gateway.Replication.Disks;

namespace Gateway.Replication.Nodes;

/// <summary>A file that exists when a write or flush failed in the previous process (quorum-protocol.md §9.4).</summary>
internal static class SuspectMark
{
    private const string FileName = "suspect";

    public static bool IsSet(IDisk disk) => disk.Exists(FileName);

    /// <summary>This may fail, because the disk has just failed. Recovery reads from the medium, with or without the mark.</summary>
    public static void TrySet(IDisk disk)
    {
        try
        {
            if (!IsSet(disk)) disk.Create(FileName).Dispose();
            disk.SyncDirectory();
        }
        catch (DiskException)
        {
        }
    }

    public static void Clear(IDisk disk)
    {
        if (!IsSet(disk)) return;
        disk.Delete(FileName);
        disk.SyncDirectory();
    }
}
