using Gateway.Replication.Checksums;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

public sealed class PiecesTests
{
    [Test]
    public void Any_k_pieces_give_the_others_and_each_has_its_checksum([Values(1, 2, 7, 4096, 100_003)] int length, [Values(2, 4, 8, 11)] int k)
    {
        var (random, content) = (new Random(length), new byte[length]);
        random.NextBytes(content);
        var slice = new SliceRef(new SliceId(3, 5), length, Crc32C.Compute(content));
        var pieces = Enumerable.Range(0, Math.Min(12, k + 4)).Select(column =>
        {
            var stored = new Shard("n", 9, k, column).Stored(slice);
            var piece = new byte[stored.Length];
            Pieces.Cut(slice, content, k, column, piece);
            Assert.That(Crc32C.Compute(piece), Is.EqualTo(stored.Crc32C));
            return piece[..^Pieces.TrailerBytes];
        }).ToArray();

        Assert.That(pieces.Take(k).SelectMany(piece => piece).Take(length), Is.EqualTo(content));
        for (var wanted = 0; wanted < pieces.Length; wanted++)
        {
            var others = Enumerable.Range(0, pieces.Length).Where(column => column != wanted).OrderBy(_ => random.Next()).Take(k).ToArray();
            var computed = new byte[pieces[0].Length];
            Pieces.Compute(others, [.. others.Select(column => (ReadOnlyMemory<byte>)pieces[column])], wanted, computed);
            Assert.That(computed, Is.EqualTo(pieces[wanted]));
        }
    }

    [Test]
    public void Pieces_have_the_bytes_of_their_format()
    {
        var content = "nasgate"u8.ToArray();
        var slice = new SliceRef(new SliceId(1, 1), content.Length, Crc32C.Compute(content));
        var pieces = Enumerable.Range(0, 4).Select(column =>
        {
            var piece = new byte[8];
            Pieces.Cut(slice, content, 2, column, piece);
            return Convert.ToHexString(piece);
        });
        Assert.That(string.Join(' ', pieces), Is.EqualTo("6E617367CD61FE4F 6174650034A68108 0F151667EBFED1FB 1F44F5DE99FE2C85"));
    }
}
