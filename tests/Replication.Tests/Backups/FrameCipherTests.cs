using System.Security.Cryptography;
using Gateway.Replication.Backups;
using ZstdSharp;

namespace Gateway.Replication.Tests.Backups;

public sealed class FrameCipherTests
{
    private static readonly byte[] Text = [.. Enumerable.Range(0, 300).SelectMany(line => System.Text.Encoding.ASCII.GetBytes($"line {line * line}\n"))];

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(FrameCipher.ContentBytesMax)]
    public void Content_that_cannot_be_compressed_comes_back(int bytes)
    {
        var content = new byte[bytes];
        new Random(1).NextBytes(content);
        Assert.That(Open("a", Seal("a", content, 7), 7), Is.EqualTo(content));
    }

    [Test]
    public void Frames_are_exchanged_with_the_library_of_earlier_versions([Values(0, 1, 4096, FrameCipher.ContentBytesMax)] int bytes)
    {
        var content = new Random(1).GetItems(Text, bytes);
        using var compressor = new Compressor(level: 1);
        Assert.That(content.SequenceEqual(Open("a", Encrypt(compressor.Wrap(content).ToArray()), 0)!));

        // Those versions refuse a frame that does not state its exact length.
        using var decompressor = new Decompressor();
        var compressed = Decrypt(Seal("a", content, 0));
        Assert.That(Decompressor.GetDecompressedSize(compressed), Is.EqualTo(bytes));
        Assert.That(decompressor.Unwrap(compressed).SequenceEqual(content));
    }

    [Test]
    public void A_frame_opens_only_with_its_key_name_and_offset()
    {
        var frame = Seal("a", Text, 7);
        using var other = new FrameCipher(RecoveryKey.Create(), "a");
        Assert.That(new[] { Open("b", frame, 7), Open("a", frame, 8), Open("a", frame, 0), other.Open(frame, 7) }, Is.All.Null);
        Assert.That(frame.Length, Is.LessThan(Text.Length / 2));
        Assert.That(Seal("a", Text, 7)[..12], Is.Not.EqualTo(frame[..12]), "Each frame has its own nonce.");
    }

    [Test]
    public void Every_altered_byte_and_every_cut_is_noticed()
    {
        var frame = Seal("a", Text[..100], 0);
        for (var at = 0; at < frame.Length; at++)
        {
            byte[] altered = [.. frame];
            altered[at] ^= 0x10;
            Assert.That(Open("a", altered, 0) ?? Open("a", frame[..at], 0), Is.Null);
        }
    }

    [Test]
    public void A_small_frame_cannot_ask_for_much_memory()
    {
        using var compressor = new Compressor();
        var frame = Encrypt(compressor.Wrap(new byte[FrameCipher.ContentBytesMax + 1]).ToArray());
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.That(Open("a", frame, 0), Is.Null);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(1 << 20));
    }

    [Test]
    public void Malformed_compressed_data_under_a_valid_tag_never_throws()
    {
        using var compressor = new Compressor();
        using var cipher = new FrameCipher(BackedUpVolume.Key, "a");
        var (random, compressed) = (new Random(2), compressor.Wrap(Text).ToArray());
        for (var round = 0; round < 5000; round++)
            Assert.That(cipher.Open(Encrypt(random.Spoil(compressed)), 0)?.Length ?? 0, Is.AtMost(FrameCipher.ContentBytesMax));
        Assert.That(cipher.Open(Encrypt(compressed), 0), Is.EqualTo(Text));
    }

    private static byte[] Seal(string name, byte[] content, int offset)
    {
        using var cipher = new FrameCipher(BackedUpVolume.Key, name);
        using var compressor = FrameCipher.CreateCompressor();
        var frame = new byte[FrameCipher.BytesMaxOf(content.Length)];
        return frame[..cipher.Seal(compressor, content, offset, frame)];
    }

    private static byte[]? Open(string name, byte[] frame, int offset)
    {
        using var cipher = new FrameCipher(BackedUpVolume.Key, name);
        return cipher.Open(frame, offset);
    }

    private static byte[] Encrypt(byte[] compressed)
    {
        var frame = new byte[12 + compressed.Length + 16];
        using var gcm = new AesGcm(BackedUpVolume.Key.Derive("a"), 16);
        gcm.Encrypt(frame.AsSpan(..12), compressed, frame.AsSpan(12..^16), frame.AsSpan(^16..), new byte[8]);
        return frame;
    }

    private static byte[] Decrypt(byte[] frame)
    {
        var compressed = new byte[frame.Length - 12 - 16];
        using var gcm = new AesGcm(BackedUpVolume.Key.Derive("a"), 16);
        gcm.Decrypt(frame.AsSpan(..12), frame.AsSpan(12..^16), frame.AsSpan(^16..), compressed, new byte[8]);
        return compressed;
    }
}
