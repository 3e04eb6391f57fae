using System.Buffers.Binary;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>
/// Creates and verifies the handles of inodes at a point in time. A handle contains all that any gateway needs to open the inode.
/// </summary>
/// <remarks>
/// <code>
/// 0      1        4           20          28            32         40           44        48                    64
/// | 0x02 | flags  | volume id | inode LE  | generation  | time LE  | moment LE  | run LE  | SipHash-2-4-128 of the rest |
/// </code>
/// The flags are 1 for a time that stands alone. The time keeps two views of one moment apart: a Linux client does not allow one directory
/// under two names.
/// </remarks>
internal sealed class HistorySeal(Guid volumeId, ReadOnlySpan<byte> key, PointInTime time) : HandleSeal(volumeId, key)
{
    private const int TimeAt = 32;
    private const int MomentAt = 40;
    private const int RunAt = 44;
    private const int TagAt = 48;

    public override int Seal(InodeId inode, Span<byte> destination)
    {
        destination = destination[..HandleBytesMax];
        destination.Clear();
        destination[0] = HistoryVersion;
        destination[1] = time.StandsAlone ? (byte)1 : (byte)0;
        VolumeId.TryWriteBytes(destination[VolumeAt..]);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[InodeAt..], inode.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[GenerationAt..], inode.Generation);
        BinaryPrimitives.WriteInt64LittleEndian(destination[TimeAt..], time.Second);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[MomentAt..], time.Moment.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[RunAt..], time.Moment.Run);
        Hash.Hash(destination[..TagAt], destination[TagAt..]);
        return HandleBytesMax;
    }

    /// <summary>Verifies a handle in constant time; false unless this volume issued it for an inode in history.</summary>
    public bool TryOpen(ReadOnlySpan<byte> handle, out InodeId inode, out PointInTime at)
    {
        (inode, at) = (default, default);
        if (!IsOfHistory(handle) || !IsGenuine(handle, TagAt)) return false;

        inode = new InodeId(
            BinaryPrimitives.ReadUInt64LittleEndian(handle[InodeAt..]),
            BinaryPrimitives.ReadUInt32LittleEndian(handle[GenerationAt..]));
        at = new PointInTime(
            BinaryPrimitives.ReadInt64LittleEndian(handle[TimeAt..]),
            new Moment(
                0,
                BinaryPrimitives.ReadUInt32LittleEndian(handle[MomentAt..]),
                0,
                BinaryPrimitives.ReadUInt32LittleEndian(handle[RunAt..])))
        {
            StandsAlone = handle[1] == 1,
        };
        return true;
    }
}
