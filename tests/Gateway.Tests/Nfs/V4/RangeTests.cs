using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;
using Op = Gateway.Protocol.Nfs4.Nfs4Operation;

namespace Gateway.Tests.Nfs.V4;

/// <summary>Sparse files, clones and copies: RFC 7862 §15.</summary>
public sealed class RangeTests : Nfs4Fixture
{
    private const ulong Far = 8 << 20;

    private byte[] _source = null!;
    private byte[] _target = null!;

    [SetUp]
    public void MakeFiles() => (_source, _target) = (MakeFile("source", "0123456789"), MakeFile("target", "abcdefghij"));

    [Test]
    public void Allocation_extends_a_file_and_keeps_its_content()
    {
        Run(Change(Op.Allocate, 0, 4));
        Assert.That(ContentOf(_target), Is.EqualTo(Utf8("abcdefghij")));

        Run(Change(Op.Allocate, 8, 4));
        Assert.That(ContentOf(_target), Is.EqualTo(Utf8("abcdefghij\0\0")));
    }

    [Test]
    public void Deallocation_leaves_zeros_and_the_size()
    {
        Run(Change(Op.Deallocate, 2, 2).Then(Change(Op.Deallocate, 8, Far)));

        Assert.That(ContentOf(_target), Is.EqualTo(Utf8("ab\0\0efgh\0\0")));
    }

    [Test]
    public void Seek_finds_data_and_holes()
    {
        Run(At(_target).Write(Utf8("end"), offset: Far));

        Assert.That(Run(Seek(3, Seek4Args.Data)).Last<(bool, ulong)>(), Is.EqualTo((false, 3UL)));
        var (_, hole) = Run(Seek(0, Seek4Args.Hole)).Last<(bool, ulong)>();
        Assert.That(hole, Is.InRange(10UL, Far / 2));
        Assert.That(Run(Seek(hole, Seek4Args.Data)).Last<(bool, ulong)>(), Is.EqualTo((false, Far)));
        Assert.That(Run(Seek(Far, Seek4Args.Hole)).Last<(bool, ulong)>(), Is.EqualTo((true, Far + 3)));
        Expect(BeyondEnd, Seek(Far + 3, Seek4Args.Data));
        Expect(UnionNotSupported, Seek(0, 2));
    }

    [Test]
    public void A_range_or_the_rest_is_taken_over([Values(Op.Clone, Op.Copy)] Op operation)
    {
        Run(Take(operation, 1, 2, 3).Then(Take(operation, 8, 9, 0)));
        Run(At(_source).Write(Utf8("xxxxxxxxxx")));

        Assert.That(ContentOf(_target), Is.EqualTo(Utf8("ab123fghi89")));
    }

    [Test]
    public void A_bad_range_or_object_is_refused()
    {
        Expect(Invalid, Change(Op.Allocate, 0, 0));
        Expect(FileTooBig, Change(Op.Allocate, 1, ulong.MaxValue));
        Expect(IsDirectory, InRoot.Add(Op.Deallocate, new Allocate4Args(default, 0, 1).Write));
        Expect(Invalid, Take(Op.Clone, 8, 0, 3));
        Expect(FileTooBig, Take(Op.Copy, 0, ulong.MaxValue, 1));
        Expect(NoFileHandle, At(_target).Add(Op.Clone, default(Clone4Args).Write));
        Client.MinorVersion = 1;
        Expect(OperationIllegal, Change(Op.Allocate, 0, 1));
    }

    [Test]
    public void A_source_must_be_readable()
    {
        Run(At(_source).SetAttr(AttributeValues.Mode(0b110_000_000)));
        Client.Credentials = Alice;

        Expect(Access, Take(Op.Clone, 0, 0, 0));
        Expect(Access, Take(Op.Copy, 0, 0, 0));
        Expect(Access, At(_source).Add(Op.Seek, default(Seek4Args).Write));
    }

    [Test]
    public void A_target_must_be_writable([Values(Op.Allocate, Op.Deallocate, Op.Clone, Op.Copy)] Op operation)
    {
        var open = Run(At(_target).Open(access: ShareRead, deny: ShareWrite)).Stateid;
        Expect(Locked, Overwrite(operation));

        Run(At(_target).Close(open).SetAttr(AttributeValues.Mode(0b110_100_100)));
        Client.Credentials = Alice;
        Expect(Access, Overwrite(operation));
        Assert.That(ContentOf(_target), Is.EqualTo(Utf8("abcdefghij")));
    }

    [Test]
    public void A_change_by_a_user_ends_set_user_id([Values(Op.Allocate, Op.Deallocate, Op.Clone, Op.Copy)] Op operation)
    {
        Run(At(_target).SetAttr(AttributeValues.Mode(0b100_111_111_111)));
        Client.Credentials = Alice;

        Run(Overwrite(operation));

        Assert.That(NumberOf(_target, Nfs4Attr.Mode), Is.EqualTo(0b111_111_111));
    }

    private byte[] ContentOf(byte[] file) => Run(At(file).Read()).Content;

    private Compound Overwrite(Op operation) => operation is Op.Clone or Op.Copy ? Take(operation, 0, 0, 0) : Change(operation, 0, 20);

    private Compound Change(Op operation, ulong offset, ulong length) => At(_target).Add(operation, new Allocate4Args(default, offset, length).Write);

    private Compound Seek(ulong offset, uint what) => At(_target).Add(Op.Seek, new Seek4Args(default, offset, what).Write);

    private Compound Take(Op operation, ulong from, ulong to, ulong count)
    {
        var range = new Clone4Args(default, default, from, to, count);
        return At(_source).SaveFh().PutFh(_target).Add(operation, operation == Op.Clone ? range.Write : new Copy4Args(range).Write);
    }
}
