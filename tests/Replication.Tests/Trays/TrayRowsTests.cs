using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

public sealed class TrayRowsTests
{
    private static readonly Tray Sample = new(new TrayId(7, TrayId.FirstOpened + 1), 0x1122, [Shard.FirstCopy("a")]) { NextNumber = 3, Pending = [new Shard("ü", 2, 4, 5)] };

    [Test]
    public void A_row_has_the_bytes_of_its_format()
    {
        var value = TrayRows.ToValue(Sample);
        Assert.That(Convert.ToHexString(TrayRows.KeyOf(Sample.Id)), Is.EqualTo("0079" + "0000000000000007" + "40000001"));
        Assert.That(Convert.ToHexString(value), Is.EqualTo("01" + "2211000000000000" + "03000000" + "01" + "0000000001000161" + "01" + "02000000040502C3BC"));

        var read = TrayRows.Read(Sample.Id, value);
        Assert.That((read.OpenedSecond, read.NextNumber), Is.EqualTo((0x1122, 3u)));
        Assert.That((read.Shards.Single(), read.Pending.Single()), Is.EqualTo((Sample.Shards[0], Sample.Pending[0])));
        Assert.That(() => TrayRows.Read(Sample.Id, [2, .. value[1..]]), Throws.TypeOf<InvalidDataException>());
    }

    [TestCase("a", 0u, false)]
    [TestCase("ü", 2u, false)]
    [TestCase("b", 3u, false)]
    [TestCase("b", 0u, true)]
    [TestCase("a", 2u, true)]
    public void A_row_gives_up_only_numbers_that_it_knows(string node, uint number, bool isGivenUp) => Assert.That(Sample.HasGivenUp(node, number), Is.EqualTo(isGivenUp));

    [Test]
    public void A_stored_id_gives_slice_and_shard_back()
    {
        SliceId slice = new TrayId(9, uint.MaxValue >> 1).Last;
        Assert.That(Shard.Split(new Shard("n", Shard.NumberMax, 1, 0).Stored(slice)), Is.EqualTo((slice, Shard.NumberMax)));
        Assert.That(Shard.FirstCopy("n").Stored(slice), Is.EqualTo(slice));
    }

    [TestCase("3", true), TestCase("5", true), TestCase("2+1", true), TestCase("8+4", true)]
    [TestCase("", false), TestCase("0", false), TestCase("6", false), TestCase("4+0", false), TestCase("1+2", false), TestCase("4+5", false), TestCase("9+4", false)]
    [TestCase("4+", false), TestCase("4+2+1", false), TestCase("-3", false), TestCase("2147483647+4", false), TestCase("99999999999", false)]
    public void A_protection_is_parsed(string text, bool isValid) => Assert.That(Protection.TryParse(text, out var protection) ? protection.ToString() : null, Is.EqualTo(isValid ? text : null));
}
