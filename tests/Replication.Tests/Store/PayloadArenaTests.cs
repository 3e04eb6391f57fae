using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Store;

public sealed class PayloadArenaTests
{
    [Test]
    public void Payloads_do_not_overlap()
    {
        var (arena, random) = (new PayloadArena(), new Random(1));
        var lengths = Enumerable.Range(0, 250).Select(_ => random.Next(100_000)).ToList();
        var payloads = lengths.ConvertAll(arena.Take);
        foreach (var (number, payload) in payloads.Index()) payload.AsSpan().Fill((byte)number);

        Assert.That(payloads.Select(payload => payload.Count), Is.EqualTo(lengths));
        foreach (var (number, payload) in payloads.Index()) Assert.That(payload.AsSpan().ContainsAnyExcept((byte)number), Is.False);
    }

    [TestCase(PayloadArena.PayloadBytesMin)]
    [TestCase(PayloadArena.LargeBytes - 1)]
    public void Long_payloads_fill_a_chunk_before_the_next_begins(int length)
    {
        var (arena, fit) = (new PayloadArena(), PayloadArena.ChunkBytes / length);
        var chunks = Enumerable.Range(0, fit + 1).GroupBy(_ => arena.Take(length).Array).Select(chunk => chunk.Count()).ToList();

        Assert.That(chunks, Is.EqualTo([fit, 1]));
    }

    [TestCase(PayloadArena.PayloadBytesMin - 1)]
    [TestCase(PayloadArena.LargeBytes)]
    public void Other_payloads_keep_no_chunk_alive(int length) =>
        Assert.That(new PayloadArena().Take(length).Array, Has.Length.EqualTo(length));
}
