using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

public sealed class PackTests
{
    [Test]
    public void The_check_of_a_pack_covers_every_byte()
    {
        var (pack, _) = Fill([1, 100, 300]);
        using var cipher = CreateCipher();
        Assert.That(Pack.IsIntact(pack, cipher));
        for (var at = 0; at < pack.Length; at++)
        {
            byte[] altered = [.. pack];
            altered[at] ^= 0x80;
            Assert.That(Pack.IsIntact(altered, cipher) || Pack.IsIntact(pack.AsSpan(0, at), cipher), Is.False);
        }

        Assert.That(Pack.IsIntact([.. pack, 0], cipher), Is.False);
    }

    [Test]
    public void The_largest_frame_fits_behind_a_pack_that_is_nearly_full()
    {
        var (pack, places) = Fill([10, 100_000, 4 << 20, 4 << 20, 4 << 20, (4 << 20) - 110_000, 4 << 20]);
        using var cipher = CreateCipher();
        Assert.That(Pack.IsIntact(pack, cipher) && places.All(place => place.IsPossible));
    }

    [Test]
    public void A_forged_table_of_lengths_is_damage()
    {
        var (pack, places) = Fill([1, 100, 300]);
        var (random, end, table) = (new Random(3), places[^1].End, places.SelectMany(place => BitConverter.GetBytes(place.Length)).ToArray());
        using var cipher = CreateCipher();
        using var compressor = FrameCipher.CreateCompressor();
        for (var round = 0; round < 1000; round++)
        {
            var (lengths, frame) = (round == 0 ? table : random.Spoil(table), new byte[1000]);
            var length = cipher.Seal(compressor, lengths, end, frame);
            Assert.That(Pack.IsIntact([.. pack[..end], .. frame[..length], .. BitConverter.GetBytes(length)], cipher), Is.EqualTo(lengths.SequenceEqual(table)));
        }
    }

    private static FrameCipher CreateCipher() => new(BackedUpVolume.Key, "pack");

    private static (byte[] Pack, List<FramePlace> Places) Fill(int[] sizes)
    {
        using var pack = new Pack(default, CreateCipher(), []);
        using var compressor = FrameCipher.CreateCompressor();
        var noise = new byte[sizes.Max()];
        new Random(1).NextBytes(noise);
        var places = sizes.Select(size => pack.Add(compressor, noise.AsSpan(0, size))).ToList();
        return (pack.Finish(compressor).ToArray(), places);
    }
}
