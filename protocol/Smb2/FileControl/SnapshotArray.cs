using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Gateway.Protocol.Smb2.FileControl;

/// <summary>
/// SRV_SNAPSHOT_ARRAY, MS-SMB2 2.2.32.2: names of the form <c>@GMT-2026.12.18-14.05.00</c>, with a NUL after each and at the end.
/// </summary>
/// <remarks>
/// <code>
/// 0 NumberOfSnapShots   4 NumberOfSnapShotsReturned   8 SnapShotArraySize   12 SnapShots
/// </code>
/// </remarks>
public static class SnapshotArray
{
    /// <summary>The smallest buffer that a client must offer, and the smallest response.</summary>
    public const int BytesMin = 16;

    private const int HeadBytes = 12;
    private const int NameBytes = 25 * sizeof(char);
    private const int FinalNulBytes = sizeof(char);

    /// <summary>The size of this many names.</summary>
    public static int BytesOf(int count) => Math.Max(BytesMin, HeadBytes + ArrayBytesOf(count));

    /// <summary>Writes all names.</summary>
    public static void Write(Span<byte> output, IReadOnlyList<string> names)
    {
        WriteCount(output, names.Count);
        BinaryPrimitives.WriteInt32LittleEndian(output[4..], names.Count);
        for (var index = 0; index < names.Count; index++)
            MemoryMarshal.AsBytes(names[index].AsSpan()).CopyTo(output[(HeadBytes + index * NameBytes)..]);
    }

    /// <summary>Reports the number of names and the size that they need, when the client's buffer is too small.</summary>
    public static void WriteCount(Span<byte> output, int count)
    {
        output.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(output, count);
        BinaryPrimitives.WriteInt32LittleEndian(output[8..], ArrayBytesOf(count));
    }

    private static int ArrayBytesOf(int count) => count * NameBytes + FinalNulBytes;
}
