using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Gateway.FileSystem;

/// <summary>
/// Creates and verifies file handles: (volume, inode, generation) under a keyed MAC. The key is a row of the volume, so a handle is valid
/// on every gateway and across restarts, does not depend on the path to the inode, and cannot be forged.
/// </summary>
/// <remarks>
/// <code>
/// 0      1        4           20          28            32                    48
/// | 0x01 | zero   | volume id | inode LE  | generation  | SipHash-2-4-128 of the rest |
/// </code>
/// The same inode always gives the same bytes: clients compare handles. Inodes in history have longer ones (<c>HistorySeal</c>).
/// Thread-safe.
/// </remarks>
public class HandleSeal
{
    public const int HandleBytes = 48;

    /// <summary>The longest handle of NFS version 3 (RFC 1813 §2.4), and the length of a handle into history.</summary>
    public const int HandleBytesMax = 64;

    public const int KeyBytes = SipHash.KeyBytes;

    private const byte Version = 1;
    private protected const byte HistoryVersion = 2;
    private protected const int VolumeAt = 4;
    private protected const int InodeAt = 20;
    private protected const int GenerationAt = 28;
    private const int TagAt = 32;

    public HandleSeal(Guid volumeId, ReadOnlySpan<byte> key)
    {
        VolumeId = volumeId;
        Hash = new SipHash(key);
    }

    public Guid VolumeId { get; }

    private protected SipHash Hash { get; }

    /// <summary>Reads the volume id of a handle, to find its seal. Does not verify the handle.</summary>
    public static bool TryReadVolume(ReadOnlySpan<byte> handle, out Guid volumeId)
    {
        volumeId = default;
        var isKnown = handle.Length == HandleBytes && handle[0] == Version || IsOfHistory(handle);
        if (!isKnown) return false;

        volumeId = new Guid(handle.Slice(VolumeAt, 16));
        return true;
    }

    /// <summary>Writes the handle of the inode and returns its length.</summary>
    public virtual int Seal(InodeId inode, Span<byte> destination)
    {
        destination = destination[..HandleBytes];
        destination.Clear();
        destination[0] = Version;
        VolumeId.TryWriteBytes(destination[VolumeAt..]);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[InodeAt..], inode.Number);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[GenerationAt..], inode.Generation);
        Hash.Hash(destination[..TagAt], destination[TagAt..]);
        return HandleBytes;
    }

    /// <summary>Checks a handle in constant time; false when this volume did not seal it.</summary>
    public bool TryOpen(ReadOnlySpan<byte> handle, out InodeId inode)
    {
        inode = default;
        if (handle.Length != HandleBytes || handle[0] != Version) return false;

        if (!IsGenuine(handle, TagAt)) return false;

        inode = new InodeId(
            BinaryPrimitives.ReadUInt64LittleEndian(handle[InodeAt..]),
            BinaryPrimitives.ReadUInt32LittleEndian(handle[GenerationAt..]));
        return true;
    }

    /// <summary>
    /// Masks the tag at the end of a handle that a protocol has modified, which authenticates the modification too. A second call undoes
    /// the first. The first byte must differ from that of all handles created here; otherwise the mask could be the tag of one.
    /// </summary>
    public void MaskTag(Span<byte> handle)
    {
        var tag = handle[^SipHash.HashBytes..];
        BinaryPrimitives.WriteUInt128LittleEndian(
            tag, BinaryPrimitives.ReadUInt128LittleEndian(tag) ^ Hash.Hash(handle[..^SipHash.HashBytes]));
    }

    private protected static bool IsOfHistory(ReadOnlySpan<byte> handle) => handle.Length == HandleBytesMax && handle[0] == HistoryVersion;

    /// <summary>Compares the tag at the end of a handle.</summary>
    private protected bool IsGenuine(ReadOnlySpan<byte> handle, int tagAt)
    {
        Span<byte> tag = stackalloc byte[SipHash.HashBytes];
        Hash.Hash(handle[..tagAt], tag);

        // The tag covers the volume id, but two volumes could share a key after a careless copy.
        return CryptographicOperations.FixedTimeEquals(tag, handle[tagAt..]) && new Guid(handle.Slice(VolumeAt, 16)) == VolumeId;
    }
}
