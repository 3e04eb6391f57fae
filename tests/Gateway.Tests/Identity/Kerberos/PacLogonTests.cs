using Gateway.Protocol.Kerberos;

namespace Gateway.Tests.Identity.Kerberos;

public sealed class PacLogonTests
{
    private static readonly byte[] Valid = TestPac.Encode(TestRealm.Logon("ann", 1104, 513, 1200) with
    {
        ExtraSids = [TestRealm.Ids.Domain.With(1300).ToBytes()],
        ResourceDomainSid = TestRealm.Ids.Domain.ToBytes(),
        ResourceRids = [1400],
    });

    [Test]
    public void Every_truncation_is_refused_even_if_the_header_agrees()
    {
        Assert.That(PacLogon.TryParse(Valid)!.ResourceRids, Is.EqualTo([1400u]));
        for (var length = 0; length < Valid.Length; length++)
        {
            var cut = Valid[..length];
            if (length >= 16) BitConverter.TryWriteBytes(cut.AsSpan(8), length - 16);
            Assert.That(PacLogon.TryParse(cut), Is.Null, $"{length} bytes");
        }
    }

    [Test]
    public void A_group_that_is_not_enabled_does_not_count() =>
        Assert.That(PacLogon.TryParse([.. Valid[..^4], 3, 0, 0, 0])!.ResourceRids, Is.Empty);

    [Test]
    public void Fuzzed_input_neither_throws_nor_allocates_by_its_lengths([Range(1, 4)] int seed)
    {
        uint[] edges = [0, 1, 2, 15, 16, 2048, 2049, 4096, 0x4000_0000, int.MaxValue, 0x8000_0000, uint.MaxValue];
        var (random, accepted, most) = (new Random(seed), 0, 0L);
        for (var round = 0; round < 100_000; round++)
        {
            byte[] input = [.. Valid];
            for (var changes = random.Next(1, 6); changes > 0; changes--)
            {
                var (at, from) = (4 * random.Next(input.Length / 4), 4 * random.Next(input.Length / 4));
                switch (random.Next(5))
                {
                    case 0: input.AsSpan(from, input.Length - Math.Max(at, from)).CopyTo(input.AsSpan(at)); break;
                    case 1: input[random.Next(input.Length)] = (byte)random.Next(256); break;
                    default: BitConverter.TryWriteBytes(input.AsSpan(at), edges[random.Next(edges.Length)]); break;
                }
            }

            var before = GC.GetAllocatedBytesForCurrentThread();
            if (PacLogon.TryParse(input) is not null) accepted++;
            most = Math.Max(most, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.That(most, Is.LessThan(64 << 10));
        Assert.That(accepted, Is.InRange(1_000, 99_000), "both outcomes occur");
    }
}
