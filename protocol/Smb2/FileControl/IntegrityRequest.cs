using System.Buffers.Binary;

namespace Gateway.Protocol.Smb2.FileControl;

/// <summary>The input of FSCTL_SET_INTEGRITY_INFORMATION and of its extended form, MS-FSCC 2.3.73 and 2.3.75.</summary>
/// <remarks>
/// <code>
///           0 ChecksumAlgorithm   2 Reserved   4 Flags
/// extended: 0 EnableIntegrity   1 KeepIntegrityStateUnchanged   2 Reserved   4 Flags   8 Version=1   9 Reserved (7)
/// </code>
/// </remarks>
/// <param name="HasChecksums">Null leaves it as it is.</param>
/// <param name="IsEnforcementOff">Reads return data even if its checksum is wrong.</param>
public readonly record struct IntegrityRequest(bool? HasChecksums, bool IsEnforcementOff)
{
    private const int Bytes = 8;
    private const int ExtendedBytes = 16;
    private const ushort AlgorithmMax = 2;
    private const ushort AlgorithmUnchanged = 0xFFFF;
    private const uint EnforcementOff = 1;

    /// <summary>False for a short input, and for an unknown algorithm, version or flag.</summary>
    public static bool TryParse(ReadOnlySpan<byte> input, bool extended, out IntegrityRequest request)
    {
        request = default;
        if (input.Length < (extended ? ExtendedBytes : Bytes)) return false;

        var flags = BinaryPrimitives.ReadUInt32LittleEndian(input[4..]);
        var isOff = (flags & EnforcementOff) != 0;
        if (flags != 0 && !isOff) return false;

        if (extended)
        {
            request = new IntegrityRequest(input[1] != 0 ? null : input[0] != 0, isOff);
            return input[8] == 1;
        }

        var algorithm = BinaryPrimitives.ReadUInt16LittleEndian(input);
        request = new IntegrityRequest(algorithm == AlgorithmUnchanged ? null : algorithm != 0, isOff);
        return algorithm is <= AlgorithmMax or AlgorithmUnchanged;
    }
}
