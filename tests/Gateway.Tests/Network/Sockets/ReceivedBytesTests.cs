using Gateway.Network.Sockets;

namespace Gateway.Tests.Network.Sockets;

public sealed class ReceivedBytesTests
{
    [Test]
    public void Bytes_keep_their_order_however_they_arrive_and_are_consumed([Range(1, 5)] int seed)
    {
        var random = new Random(seed);
        var stream = new byte[4 << 20];
        random.NextBytes(stream);
        var (input, arrived, consumed) = (new ReceivedBytes(), 0, 0);
        while (arrived < stream.Length)
        {
            var space = input.MakeRoom();
            Assert.That(space.Length, Is.GreaterThanOrEqualTo(64 << 10));
            var count = Math.Min(random.Next(space.Length + 1) >> random.Next(16), stream.Length - arrived);
            stream.AsSpan(arrived, count).CopyTo(space);
            input.Add(count);
            arrived += count;

            // An assembler leaves at most 64 KiB.
            var taken = random.Next(Math.Max(0, input.Unread.Length - (64 << 10)), input.Unread.Length + 1);
            input.Consume(taken);
            consumed += taken;
            if (random.Next(2) == 0) input.Shrink();
            Assert.That(input.Unread.SequenceEqual(stream.AsSpan(consumed, arrived - consumed)));
        }
    }
}
