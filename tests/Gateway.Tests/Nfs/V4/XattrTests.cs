using Gateway.FileSystem;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.Tests.Nfs.V4;

/// <summary>Extended attributes: RFC 8276 §8.4.</summary>
public sealed class XattrTests : Nfs4Fixture
{
    private Compound _file = null!;

    [SetUp]
    public void MakeTheFile() => _file = At(MakeFile("file"));

    [Test]
    public void Case_counts_and_a_value_may_be_empty()
    {
        Run(Set("name", "lower").Then(Set("NAME", "")));

        Assert.That(new[] { Run(Get("name")).Last<byte[]>(), Run(Get("NAME")).Last<byte[]>() }, Is.EqualTo([Utf8("lower"), []]));
        Expect(NoExtendedAttribute, Get("Name"));
    }

    [Test]
    public void A_change_may_depend_on_the_name()
    {
        Expect(NoExtendedAttribute, Set("name", "a", SetXattr4Args.Replace));
        Expect(Ok, Set("name", "a", SetXattr4Args.Create));
        Expect(Exists, Set("name", "b", SetXattr4Args.Create));
        Expect(Ok, Set("name", "c", SetXattr4Args.Replace).Then(Remove("name")));
        Expect(NoExtendedAttribute, Remove("name"));
    }

    [Test]
    public void Names_come_in_pages()
    {
        Run(Set("one", "1").Then(Set("two", "2")));

        var (cookie, first, isEnd) = Run(List(0, 24)).Last<(ulong, string[], bool)>();
        var (_, rest, isEndNow) = Run(List(cookie, 24)).Last<(ulong, string[], bool)>();

        Assert.That((isEnd, isEndNow), Is.EqualTo((false, true)));
        Assert.That(first.Concat(rest), Is.EquivalentTo(["one", "two"]));
        Expect(TooSmall, List(0, 23));
    }

    [Test]
    public void What_does_not_fit_is_refused()
    {
        var half = new string('v', FileSystemLimits.ExtendedAttributesBytesMax / 2);

        Expect(Invalid, Set("", "value"));
        Expect(NameTooLong, Set(new string('n', 256), "value"));
        Expect(ExtendedAttributeTooBig, Set("name", half + half + "more"));
        Expect(Ok, Set("first", half));
        Expect(ExtendedAttributeTooBig, Set("second", half + "more"));
    }

    [Test]
    public void They_need_the_rights_of_the_content()
    {
        Run(Set("name", "secret").SetAttr(AttributeValues.Mode(0b110_000_000)));
        Client.Credentials = Alice;

        foreach (var use in new[] { Get("name"), List(0, 4096), Set("name", "other"), Remove("name") }) Expect(Access, use);
    }

    [Test]
    public async Task A_removal_that_is_repeated_after_a_takeover_succeeds()
    {
        Run(Set("name", "value"));
        FailAt(0, afterEffect: true);
        ExpectClosed(() => Client.Call(Remove("name")));

        await RestartAsync();

        Expect(Ok, Remove("name"));
        Expect(NoExtendedAttribute, Get("name"));
    }

    private Compound Set(string name, string value, uint option = SetXattr4Args.Either) => _file.Add(Op.SetXattr, new SetXattr4Args(option, Utf8(name), Utf8(value)).Write);

    private Compound Get(string name) => _file.AddOpaque(Op.GetXattr, Utf8(name));

    private Compound Remove(string name) => _file.AddOpaque(Op.RemoveXattr, Utf8(name));

    private Compound List(ulong cookie, uint bytesMax) => _file.Add(Op.ListXattrs, new ListXattrs4Args(cookie, bytesMax).Write);
}
