using Gateway.Replication.Disks;

namespace Gateway.Replication.Nodes;

/// <summary>
/// A file that exists when an owner had another history than this copy. The copy is then not opened, so that neither its journal nor its
/// slices change (quorum-protocol.md §9.6).
/// </summary>
internal static class DivergedMark
{
    private const string FileName = "diverged";

    public static bool IsSet(IDisk disk) => disk.Exists(FileName);

    public static void Set(IDisk disk)
    {
        if (!IsSet(disk)) disk.Create(FileName).Dispose();
        disk.SyncDirectory();
    }

    public static void Clear(IDisk disk)
    {
        if (!IsSet(disk)) return;

        disk.Delete(FileName);
        disk.SyncDirectory();
    }
}
