using Gateway.Replication.Disks;
using Gateway.Replication.Nodes;
using Gateway.Replication.Offline;
using Gateway.Replication.Quorum;

namespace Gateway.Replication.Salvage;

/// <summary>The superblock in the directory of a stopped copy.</summary>
/// <param name="Saves">How often it was written.</param>
/// <param name="State">Null if the copy was never admitted.</param>
internal sealed record Superblock(ulong Saves, NodeDirectoryIdentity Identity, NodeState? State)
{
    /// <summary>Null if there is no intact one. A node treats such a copy as lost.</summary>
    public static Superblock? Read(string directory)
    {
        if (!File.Exists(Path.Join(directory, NodeStateFile.FileName))) return null;

        using var disk = new ReadOnlyDisk(directory);
        var file = disk.Open(NodeStateFile.FileName);
        Span<byte> copy = stackalloc byte[NodeStateCodec.Bytes];

        // A save writes the first copy first, so that one is never the older.
        for (var at = 0; at <= NodeStateFile.CopyOffset; at += NodeStateFile.CopyOffset)
        {
            if (file.Read(at, copy) == copy.Length && NodeStateCodec.TryRead(copy, out var saves, out var identity, out var state))
                return new Superblock(saves, identity, state);
        }

        return null;
    }

    /// <summary>Writes one copy after the other, as a node does, unless nothing changes.</summary>
    public static void Change(string directory, Func<Superblock, Superblock> change)
    {
        var before = Read(directory) ?? throw new DiskException(DiskFault.Failed, $"The superblock in {directory} can no longer be read.");
        var after = change(before);
        if (after == before) return;

        using var disk = new LinuxDisk(directory);
        using var file = disk.Open(NodeStateFile.FileName);
        var copy = new byte[NodeStateCodec.Bytes];

        // The intact copy may be the first one only, so the second is made equal to it before the first is touched.
        NodeStateCodec.Write(copy, before.Saves, before.Identity, before.State);
        if (IsIntact(file, 0)) Write(NodeStateFile.CopyOffset);
        NodeStateCodec.Write(copy, before.Saves + 1, after.Identity, after.State);
        Write(0);
        Write(NodeStateFile.CopyOffset);

        void Write(int at)
        {
            file.Write(at, copy);
            file.Sync();
        }
    }

    private static bool IsIntact(IDiskFile file, int at)
    {
        Span<byte> copy = stackalloc byte[NodeStateCodec.Bytes];
        return file.Read(at, copy) == copy.Length && NodeStateCodec.TryRead(copy, out _, out _, out _);
    }
}
