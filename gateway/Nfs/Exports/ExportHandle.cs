using System.Buffers.Binary;
using Gateway.FileSystem;

namespace Gateway.Nfs.Exports;

/// <summary>Binds the handle of an inode to the export through which a client got it (ADR 30).</summary>
/// <remarks>
/// <code>
/// 0                4                     12             20                        length - 16          length
/// | 0x80 + version | first half of the   | export id LE | as in the inode's handle | masked tag         |
/// |                | volume id           |              |                         |                    |
/// </code>
/// The length stays, because history handles already have all 64 bytes. The mask is a keyed hash of all bytes before the tag. So a
/// client can neither name another export nor get at the unbound handle, which is what earlier versions gave out.
/// </remarks>
internal static class ExportHandle
{
    /// <summary>The export of a handle that names none.</summary>
    public const ulong Unbound = 0;

    private const byte BoundBit = 0x80;
    private const int VolumeAt = 4;
    private const int ExportAt = 12;
    private const int VolumeBytes = 16;

    /// <summary>Turns the handle of an inode into that of the export.</summary>
    /// <param name="seal">The seal of the current file system.</param>
    public static void Bind(Span<byte> handle, ulong export, HandleSeal seal)
    {
        handle[0] |= BoundBit;
        BinaryPrimitives.WriteUInt64LittleEndian(handle[ExportAt..], export);
        seal.MaskTag(handle);
    }

    /// <summary>
    /// Writes the handle of the inode, and returns the export. Both are genuine only if that handle can be opened.
    /// </summary>
    /// <param name="handle">Well-formed.</param>
    /// <param name="unbound">A buffer of the same length as the handle.</param>
    public static ulong Unbind(ReadOnlySpan<byte> handle, HandleSeal seal, Span<byte> unbound)
    {
        handle.CopyTo(unbound);
        if (!IsBound(handle)) return Unbound;

        seal.MaskTag(unbound);
        unbound[0] ^= BoundBit;
        seal.VolumeId.TryWriteBytes(unbound[VolumeAt..]);
        return BinaryPrimitives.ReadUInt64LittleEndian(handle[ExportAt..]);
    }

    /// <summary>True for a known version with its length.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> handle)
    {
        if (handle.Length is 0 or > HandleSeal.HandleBytesMax) return false;

        Span<byte> unbound = stackalloc byte[handle.Length];
        handle.CopyTo(unbound);
        if (IsBound(handle)) unbound[0] ^= BoundBit;
        return HandleSeal.TryReadVolume(unbound, out _);
    }

    /// <summary>True when a well-formed handle claims to be of the volume; proves nothing.</summary>
    public static bool Names(ReadOnlySpan<byte> handle, Guid volumeId)
    {
        Span<byte> id = stackalloc byte[VolumeBytes];
        volumeId.TryWriteBytes(id);
        return handle[VolumeAt..].StartsWith(IsBound(handle) ? id[..(ExportAt - VolumeAt)] : id);
    }

    /// <summary>True when a well-formed handle names the export of a claim; proves nothing.</summary>
    public static bool IsOfClaim(ReadOnlySpan<byte> handle) =>
        IsBound(handle) && ClaimExports.DirectoryOf(BinaryPrimitives.ReadUInt64LittleEndian(handle[ExportAt..])) != 0;

    private static bool IsBound(ReadOnlySpan<byte> handle) => (handle[0] & BoundBit) != 0;
}
