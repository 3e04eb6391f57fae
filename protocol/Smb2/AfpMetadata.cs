using System.Buffers.Binary;

namespace Gateway.Protocol.Smb2;

/// <summary>The content of the stream AFP_AfpInfo, in which macOS keeps a file's Finder information.</summary>
/// <remarks>
/// <code>
///  0 Signature "AFP\0"    4 Version    8 Reserved    12 BackupTime    16 FinderInfo (32)    48 ProDosInfo (6)    54 Reserved (6)
/// </code>
/// Apple documents it in the sources of its SMB client only.
/// </remarks>
public static class AfpMetadata
{
    public const int Bytes = 60;

    public const int FinderInfoOffset = 16;

    /// <summary>FinderInfo of a file, all of it; listings show a part (<see cref="Information.AppleDirectoryFields"/>).</summary>
    public const int FinderInfoBytes = 32;

    private const int VersionOffset = 4;
    private const uint Version = 0x00010000;
    private const int BackupTimeOffset = 12;

    /// <summary>The volume was never backed up.</summary>
    private const uint NeverBackedUp = 0x80000000;

    /// <summary>The start of every valid write. The version is ignored.</summary>
    private static ReadOnlySpan<byte> Signature => "AFP"u8;

    /// <summary>The default content of a stream that has not been written.</summary>
    public static void WriteBlank(Span<byte> target)
    {
        target[..Bytes].Clear();
        Signature.CopyTo(target);
        BinaryPrimitives.WriteUInt32LittleEndian(target[VersionOffset..], Version);
        BinaryPrimitives.WriteUInt32LittleEndian(target[BackupTimeOffset..], NeverBackedUp);
    }

    /// <summary>True if the data starts with the signature.</summary>
    public static bool IsSigned(ReadOnlySpan<byte> content) => content.StartsWith(Signature);

    /// <summary>True for a complete content with FinderInfo. Without it, the stream is treated as absent.</summary>
    public static bool HasContent(ReadOnlySpan<byte> content) =>
        content.Length == Bytes
        && IsSigned(content)
        && content.Slice(FinderInfoOffset, FinderInfoBytes).ContainsAnyExcept((byte)0);
}
