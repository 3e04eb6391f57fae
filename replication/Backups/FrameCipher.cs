using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Gateway.Replication.Backups;

/// <summary>
/// The frames of one object: <c>nonce (12) | content, compressed by zstd and encrypted by AES-256-GCM | tag (16)</c>. The key follows from
/// the name and the tag covers the offset, so a frame opens only where it was written.
/// </summary>
/// <remarks>One thread at a time.</remarks>
internal sealed class FrameCipher(RecoveryKey key, string name) : IDisposable
{
    /// <summary>Twice the longest slice or journal entry.</summary>
    public const int ContentBytesMax = 8 << 20;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly AesGcm _gcm = new(key.Derive(name), TagBytes);

    public static ZstandardEncoder CreateCompressor() => new(quality: 1);

    public static int BytesMaxOf(int contentBytes) => NonceBytes + (int)ZstandardEncoder.GetMaxCompressedLength(contentBytes) + TagBytes;

    /// <summary>Returns the length of the frame.</summary>
    /// <param name="frame">Has at least <see cref="BytesMaxOf"/> the content.</param>
    public int Seal(ZstandardEncoder compressor, ReadOnlySpan<byte> content, int offset, Span<byte> frame)
    {
        Invariant.Holds(content.Length <= ContentBytesMax, "The content fits into a frame.");
        compressor.Reset();
        var status = compressor.Compress(content, frame[NonceBytes..^TagBytes], out _, out var compressedBytes, isFinalBlock: true);
        Invariant.Holds(status == OperationStatus.Done, "The frame has room for the compressed content.");
        var text = frame.Slice(NonceBytes, compressedBytes);
        RandomNumberGenerator.Fill(frame[..NonceBytes]);
        _gcm.Encrypt(frame[..NonceBytes], text, text, frame.Slice(NonceBytes + text.Length, TagBytes), Context(offset, stackalloc byte[8]));
        return NonceBytes + text.Length + TagBytes;
    }

    /// <summary>Null if the bytes are not the frame that was written at this offset.</summary>
    public byte[]? Open(ReadOnlySpan<byte> frame, int offset) => Open(frame, offset, length => GC.AllocateUninitializedArray<byte>(length));

    /// <summary>Opens a frame without keeping its content, which would be garbage.</summary>
    public bool IsIntact(ReadOnlySpan<byte> frame, int offset)
    {
        byte[]? rented = null;
        var isIntact = Open(frame, offset, length => rented = ArrayPool<byte>.Shared.Rent(length)) is not null;
        if (rented is not null) ArrayPool<byte>.Shared.Return(rented);
        return isIntact;
    }

    public void Dispose() => _gcm.Dispose();

    private byte[]? Open(ReadOnlySpan<byte> frame, int offset, Func<int, byte[]> allocate)
    {
        if (frame.Length <= NonceBytes + TagBytes) return null;
        var buffer = ArrayPool<byte>.Shared.Rent(frame.Length - NonceBytes - TagBytes);
        try
        {
            var text = buffer.AsSpan(0, frame.Length - NonceBytes - TagBytes);
            _gcm.Decrypt(frame[..NonceBytes], frame[NonceBytes..^TagBytes], frame[^TagBytes..], text, Context(offset, stackalloc byte[8]));

            // An intruder has the key, so the length is not trusted.
            if (!ZstandardDecoder.TryGetMaxDecompressedLength(text, out var length) || length is < 0 or > ContentBytesMax) return null;
            var content = allocate((int)length);
            return ZstandardDecoder.TryDecompress(text, content, out var written) && written == length ? content : null;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static Span<byte> Context(int offset, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, offset);
        return bytes;
    }
}

/// <summary>Where a frame is.</summary>
public readonly record struct FramePlace(ObjectId Pack, int Offset, int Length)
{
    internal int End => Offset + Length;

    /// <summary>Only in a catalog: the slice was left out on purpose.</summary>
    internal bool IsNowhere => Offset == 0 && Length == 0;

    internal bool IsPossible => Offset >= 0 && Length > 0 && Offset <= Backups.Pack.BytesMax - Length;
}
