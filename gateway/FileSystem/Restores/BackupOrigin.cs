using Gateway.FileSystem.Tables;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Restores;

/// <summary>Names the point of a backup that a restore reads, so that the next owner of the volume can open it again.</summary>
/// <remarks>
/// <code>
/// "#restore-backup"   0x01 | backup (16) | volume (16) | point (28)
/// </code>
/// </remarks>
/// <param name="Volume">The volume in the backup. It may be a deleted one.</param>
internal sealed record BackupOrigin(Guid Backup, Guid Volume, ObjectId Point)
{
    private const byte Version = 1;
    private const int Bytes = 1 + 16 + 16 + ObjectId.Bytes;

    /// <summary>Null unless a restore from a backup is running.</summary>
    public static BackupOrigin? Find(IRowReader rows)
    {
        if (!rows.TryGet(RowKeys.RestoreBackup, out var row)) return null;
        return row.Length == Bytes && row[0] == Version
            ? new BackupOrigin(new Guid(row[1..17], bigEndian: true), new Guid(row[17..33], bigEndian: true), ObjectId.Read(row[33..]))
            : throw new InvalidDataException("The row of a restore from a backup is malformed.");
    }

    public byte[] ToRow()
    {
        byte[] row = [Version, .. Backup.ToByteArray(bigEndian: true), .. Volume.ToByteArray(bigEndian: true), .. new byte[ObjectId.Bytes]];
        Point.Write(row.AsSpan(33));
        return row;
    }
}
