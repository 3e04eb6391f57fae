using System.Text;
using Gateway.Administration.Api.Files;
using Gateway.FileSystem;

namespace Gateway.Tests.Administration.Api.Files;

public sealed class EntryOrderTests
{
    [Test]
    public void Names_sort_as_people_expect()
    {
        string[] names = [".hidden", "2", "10", "a", "A 1", "Ärger", "b", "img007", "IMG9", "img9", "img10", "img99999999999999999999999", "zebra", "Ωmega"];
        var order = new EntryOrder(SortBy.Name, isDescending: false);
        Assert.That(Enumerable.Reverse(names).OrderBy(name => KeyOf(order, Encoding.UTF8.GetBytes(name)), order), Is.EqualTo(names));
    }

    [Test]
    public void Directories_come_first_in_both_directions([Values] bool isDescending)
    {
        var order = new EntryOrder(SortBy.Size, isDescending);
        Assert.That(order.Compare(KeyOf(order, "m"u8, InodeType.Directory), KeyOf(order, "a"u8)), Is.Negative);
        Assert.That(order.Compare(KeyOf(order, "m"u8, InodeType.Directory), KeyOf(order, "z"u8)), Is.Negative);
    }

    [Test]
    public void Times_before_1970_come_first()
    {
        var order = new EntryOrder(SortBy.Time, isDescending: false);
        Assert.That(order.Compare(KeyOf(order, "b"u8, seconds: -1), KeyOf(order, "a"u8, seconds: 1)), Is.Negative);
    }

    [Test]
    public void The_longest_names_fit_their_keys([Values("1a", "Ⱥ", "1Ⱥ", "9", "\uFFFD")] string part)
    {
        var name = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(part, 255)))[..255];
        Assert.That(KeyOf(new EntryOrder(SortBy.Name, isDescending: false), name), Has.Length.GreaterThan(name.Length));
    }

    private static byte[] KeyOf(EntryOrder order, ReadOnlySpan<byte> name, InodeType type = InodeType.File, long seconds = 0) =>
        order.KeyOf(new byte[EntryOrder.KeyBytesMax], name, type, 0, seconds, 1).ToArray();
}
