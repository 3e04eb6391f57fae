using System.Buffers.Binary;

namespace Gateway.Protocol.Smb2.FileControl;

/// <summary>FSCTL_GET_INTEGRITY_INFORMATION_BUFFER, MS-FSCC 2.3.20.</summary>
/// <remarks>
/// <code>
/// 0 ChecksumAlgorithm   2 Reserved   4 Flags   8 ChecksumChunkSizeInBytes   12 ClusterSizeInBytes
/// </code>
/// </remarks>
public readonly record struct IntegrityInformation(uint ClusterBytes, bool HasChecksums = false, bool IsEnforcementOff = false)
{
    public const int Bytes = 16;

    private const ushort Crc32 = 1;
    private const uint EnforcementOff = 1;

    public static bool TryParse(ReadOnlySpan<byte> output, out IntegrityInformation information)
    {
        information = default;
        if (output.Length < Bytes) return false;
        information = new IntegrityInformation(
            BinaryPrimitives.ReadUInt32LittleEndian(output[12..]), BinaryPrimitives.ReadUInt16LittleEndian(output) != 0,
            (BinaryPrimitives.ReadUInt32LittleEndian(output[4..]) & EnforcementOff) != 0);
        return true;
    }

    public void Write(Span<byte> output)
    {
        output[..Bytes].Clear();
        if (HasChecksums) BinaryPrimitives.WriteUInt16LittleEndian(output, Crc32);
        if (IsEnforcementOff) BinaryPrimitives.WriteUInt32LittleEndian(output[4..], EnforcementOff);
        BinaryPrimitives.WriteUInt32LittleEndian(output[8..], ClusterBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(output[12..], ClusterBytes);
    }
}
