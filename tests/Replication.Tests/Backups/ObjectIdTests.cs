using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

public sealed class ObjectIdTests
{
    private const string Text = "00000001000000000000000200000003abcdef0123456789-00012/345";

    [Test]
    public void The_text_is_the_writer_and_the_number()
    {
        var id = new ObjectId(new WriterId(1, 2, 3, 0xABCDEF0123456789), 0x12345);
        Assert.That((id.ToString(), ObjectId.Parse(Text)), Is.EqualTo((Text, (ObjectId?)id)));
    }

    [Test]
    public void Ids_sort_as_their_texts_and_survive_both_forms()
    {
        var random = new Random(1);
        uint[] small = [0, 1, 9, 10, 4095, 4096, 1u << 31, uint.MaxValue];
        ulong[] large = [0, 1, 1ul << 32, 1ul << 63, ulong.MaxValue];
        var ids = Enumerable.Range(0, 2000).Select(_ => new ObjectId(new WriterId(Any(small), Any(large), Any(small), Any(large)), Any(small))).ToList();
        Assert.That(ids.Order().SequenceEqual(ids.OrderBy(id => id.ToString(), StringComparer.Ordinal)));
        var bytes = new byte[ObjectId.Bytes];
        foreach (var id in ids)
        {
            id.Write(bytes);
            Assert.That(ObjectId.Read(bytes) == id && ObjectId.Parse(id.ToString()) == id);
        }

        T Any<T>(T[] values) => values[random.Next(values.Length)];
    }

    [Test]
    public void A_later_turn_is_above_any_epoch() =>
        Assert.That(new WriterId(2, 0, 0, 0).IsAbove(new WriterId(1, ulong.MaxValue, uint.MaxValue, ulong.MaxValue)));

    [Test]
    public void No_other_spelling_is_an_id()
    {
        string[] texts = ["", Text.ToUpperInvariant(), Text + "0", Text[1..], Text.Replace('/', '-'), Text.Replace('/', '0'), Text.Replace('a', 'g'), new string('-', Text.Length)];
        Assert.That(texts.Select(ObjectId.Parse), Is.All.Null);
    }

    [Test]
    public void Sizes_are_listed_in_the_order_of_their_ids()
    {
        ObjectSize[] all = [new(new ObjectId(default, 63), 1), new(new ObjectId(default, 64), 2), new(new ObjectId(default, uint.MaxValue), 3), new(ObjectId.Parse(Text)!.Value, 4)];
        var sizes = new ObjectSizes();
        foreach (var (id, bytes) in Enumerable.Reverse(all)) sizes[id] = bytes;
        Assert.That(sizes.All, Is.EqualTo(all));
        Assert.That(sizes.Contains(new ObjectId(default, 62)), Is.False);
    }
}
