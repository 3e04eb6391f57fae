using System.Buffers.Binary;
using System.Text;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>A restore. It has a row from its first change to its last, so the next owner of the volume can finish it.</summary>
/// <remarks>
/// <code>
/// "#restore"   0x01 | is a copy (1) | second (8) | moment (4) | run (4) | source (8) | directory (8) | undo (8) | first new (8) | path
/// "#restore-keeps"   0x01 | undo (8)      while the restore with that undo time keeps the present permissions
/// </code>
/// </remarks>
/// <param name="Moment">The moment of the source. Only its number and its run are used.</param>
/// <param name="Second">The time of that moment, since 1970.</param>
/// <param name="Source">The historical inode.</param>
/// <param name="Directory">The current directory that receives it; 0 if the whole volume is restored.</param>
/// <param name="Path">The target path, from the root.</param>
/// <param name="IsCopy">Everything is created as new inodes, and nothing is replaced.</param>
internal sealed record RestoreJob(Moment Moment, long Second, ulong Source, ulong Directory, string Path, bool IsCopy)
{
    private const byte Version = 1;
    private const int HeadBytes = 50;

    /// <summary>The second in which the restore began. History shows the state before the restore at this time.</summary>
    public long Undo { get; init; }

    /// <summary>Inodes with this number and higher ones were created after the restore began.</summary>
    public ulong FirstNew { get; init; } = ulong.MaxValue;

    /// <summary>Only content and names come back. Owners, modes and ACLs stay as they are now, or as they last were.</summary>
    public bool KeepsPermissions { get; init; }

    /// <summary>An administrator has ordered it. It is not in the row, so a resumed restore counts as an operator's.</summary>
    public bool IsByRoot { get; init; }

    /// <summary>Null if the restore may change anything. It is not in the row, so a resumed restore has none (ADR 45).</summary>
    public RestoreRights? Rights { get; init; }

    /// <summary>Null if the restore may exceed quotas. It counts only before the restore begins.</summary>
    public RestoreGrowth? Growth { get; init; }

    /// <summary>Null for a restore from the history. Otherwise <see cref="Moment"/> is empty.</summary>
    public BackupOrigin? Backup { get; init; }

    /// <summary>
    /// An inode of the source is the present one of its number, wherever that is now. That does not hold for a backup, whose volume may
    /// have been restored or deleted since.
    /// </summary>
    public bool FollowsInodes => !IsCopy && Backup is null;

    /// <summary>Once it has begun: it fills the directory of a new claim, so there is nothing to undo.</summary>
    public bool Fills => IsCopy && Undo == 0;

    public byte[] Name => Encoding.UTF8.GetBytes(Path[(Path.LastIndexOf('/') + 1)..]);

    public static RestoreJob? Find(IRowReader rows)
    {
        if (!rows.TryGet(RowKeys.RestoreJob, out var row)) return null;
        if (row.Length <= HeadBytes || row[0] != Version) throw new InvalidDataException("The restore row is malformed.");

        var moment = new Moment(
            0, BinaryPrimitives.ReadUInt32LittleEndian(row[10..]), 0, BinaryPrimitives.ReadUInt32LittleEndian(row[14..]));
        var job = new RestoreJob(
            moment, BinaryPrimitives.ReadInt64LittleEndian(row[2..]), BinaryPrimitives.ReadUInt64LittleEndian(row[18..]),
            BinaryPrimitives.ReadUInt64LittleEndian(row[26..]), Encoding.UTF8.GetString(row[HeadBytes..]), row[1] != 0)
        {
            Undo = BinaryPrimitives.ReadInt64LittleEndian(row[34..]),
            FirstNew = BinaryPrimitives.ReadUInt64LittleEndian(row[42..]),
            Backup = BackupOrigin.Find(rows),
        };
        return job with { KeepsPermissions = rows.TryGet(RowKeys.RestoreKeeps, out var keeps) && keeps.SequenceEqual(job.ToKeepsRow()) };
    }

    /// <summary>True for a restore that would have to replace <c>/claims</c>, or the directory of a claim.</summary>
    public bool ReplacesClaims(IVolumeStore present, Func<IRowView> openPast)
    {
        using var rows = present.OpenSnapshot();
        var top = ClaimRows.Top(rows);
        if (top == 0) return false;

        using var then = openPast();
        if (Directory == 0) return InodeRows.TryGetLink(then, InodeId.RootInode, ClaimRows.TopName, out var link) && link.Inode != top;

        return ClaimRows.Pins(rows, Directory, Name)
            && !(Directory == top && InodeRows.TryGet(then, Source, out var source) && source.IsDirectory);
    }

    /// <summary>A row of its own, because an earlier version could not read a longer row of the job.</summary>
    public byte[] ToKeepsRow()
    {
        var row = new byte[1 + sizeof(long)];
        row[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(1), Undo);
        return row;
    }

    public byte[] ToRow()
    {
        byte[] row = [Version, IsCopy ? (byte)1 : (byte)0, .. new byte[HeadBytes - 2], .. Encoding.UTF8.GetBytes(Path)];
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(2), Second);
        BinaryPrimitives.WriteUInt32LittleEndian(row.AsSpan(10), Moment.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(row.AsSpan(14), Moment.Run);
        BinaryPrimitives.WriteUInt64LittleEndian(row.AsSpan(18), Source);
        BinaryPrimitives.WriteUInt64LittleEndian(row.AsSpan(26), Directory);
        BinaryPrimitives.WriteInt64LittleEndian(row.AsSpan(34), Undo);
        BinaryPrimitives.WriteUInt64LittleEndian(row.AsSpan(42), FirstNew);
        return row;
    }
}
