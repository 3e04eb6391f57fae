using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace Gateway.Replication.Backups;

/// <summary>
/// A pack that is being filled: <c>frames | a frame with the length of each (4) | its length (4)</c>. The lengths are encrypted, because
/// they would reveal those of files. Only a check reads them; others know the places of their frames.
/// </summary>
internal sealed class Pack(ObjectId id, FrameCipher cipher, byte[] buffer) : IDisposable
{
    public const int BytesMax = 24 << 20;

    private const int FramesMax = 1 << 16;

    private readonly ArrayBufferWriter<byte> _lengths = new();
    private byte[] _buffer = buffer;

    public ObjectId Id => id;

    public int Length { get; private set; }

    public bool HasAllFrames => _lengths.WrittenCount == FramesMax * sizeof(int);

    /// <summary>May be used for another pack once this one is stored.</summary>
    public byte[] Buffer => _buffer;

    /// <summary>True if every byte is as it was written.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> pack, FrameCipher cipher)
    {
        if (pack.Length < sizeof(int)) return false;
        var end = pack.Length - sizeof(int) - (long)BinaryPrimitives.ReadUInt32LittleEndian(pack[^sizeof(int)..]);
        if (end < 0 || cipher.Open(pack[(int)end..^sizeof(int)], (int)end) is not { } lengths) return false;
        if (lengths.Length % sizeof(int) != 0) return false;
        var offset = 0;
        for (var at = 0; at < lengths.Length; at += sizeof(int))
        {
            var length = BinaryPrimitives.ReadUInt32LittleEndian(lengths.AsSpan(at));
            if (length > end - offset || !cipher.IsIntact(pack.Slice(offset, (int)length), offset)) return false;
            offset += (int)length;
        }

        return offset == end;
    }

    public FramePlace Add(ZstandardEncoder compressor, ReadOnlySpan<byte> content)
    {
        var place = new FramePlace(id, Length, Append(compressor, content));
        BinaryPrimitives.WriteInt32LittleEndian(_lengths.GetSpan(sizeof(int)), place.Length);
        _lengths.Advance(sizeof(int));
        return place;
    }

    public ReadOnlyMemory<byte> Finish(ZstandardEncoder compressor)
    {
        var length = Append(compressor, _lengths.WrittenSpan);
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(Length), length);
        return _buffer.AsMemory(0, Length + sizeof(int));
    }

    public void Dispose() => cipher.Dispose();

    // The buffer grows in few steps, because most packs are tiny or full.
    private int Append(ZstandardEncoder compressor, ReadOnlySpan<byte> content)
    {
        var needed = Length + FrameCipher.BytesMaxOf(content.Length) + sizeof(int);
        Invariant.Holds(needed <= BytesMax, "A frame fits into its pack.");
        if (needed > _buffer.Length) Array.Resize(ref _buffer, needed <= 64 << 10 ? 64 << 10 : needed <= 2 << 20 ? 2 << 20 : BytesMax);
        var length = cipher.Seal(compressor, content, Length, _buffer.AsSpan(Length));
        Length += length;
        return length;
    }
}
