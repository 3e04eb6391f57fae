using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;

namespace Gateway.Tests.FileSystem;

public sealed class FileSuccessionTests : TreeFixture
{
    private InodeId _old;
    private InodeId _successor;

    [SetUp]
    public async Task MakeFiles()
    {
        _old = await CreateAsync(Tree.Root, "old", Alice.Trusted());
        _successor = await CreateAsync(Tree.Root, "successor");
    }

    [Test]
    public async Task A_successor_gets_owner_list_attributes_and_streams_but_no_privileges()
    {
        PosixEntry[] entries = [new(PosixTag.Owner, 6), new(PosixTag.User, 6, Bob.Uid), new(PosixTag.OwningGroup, 0), new(PosixTag.Mask, 6), new(PosixTag.Others, 0)];
        Assert.That(PosixAcl.TryMake(entries, out var list));
        await MakeStreamAsync(_old, "tags", Pattern(1, 50_000));
        await OkAsync(Tree.Attributes.SetExtendedAsync(_old, [new ExtendedAttribute(0, Bytes("KEY"), Bytes("value"))], Root));
        await OkAsync(Tree.Attributes.SetAsync(_old, Mode(0b100_110_000_000), null, Root));
        await OkAsync(Tree.Security.SetPosixAclsAsync(_old, new PosixAclChanges { SetsAccess = true, Access = list }, Root));

        for (var attempt = 0; attempt < 2; attempt++) await OkAsync(new FileSuccession(Tree, Bob).InheritAsync(_old, _successor, default));

        var (old, successor) = (await AttributesAsync(_old), await AttributesAsync(_successor));
        Assert.That((successor.Uid, successor.Gid, successor.Mode, successor.BirthTime), Is.EqualTo((old.Uid, old.Gid, 0b110_110_000u, old.BirthTime)));
        Assert.That((await Tree.Security.ReadPosixAclsAsync(_successor)).Lists!.Access.Entries.ToArray(), Is.EqualTo(entries));
        Assert.That(successor.ExtendedAttributeBytes, Is.Positive.And.EqualTo(old.ExtendedAttributeBytes));
        var stream = (await Tree.Streams.ListAsync(_successor)).Streams.Single();
        Assert.That(await ReadAsync(stream.Inode, 0, 60_000), Is.EqualTo(Pattern(1, 50_000)));
    }

    [Test]
    public async Task A_successor_gets_the_descriptor()
    {
        AccessControlEntry Allow(Caller user) => new(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, Tree.Sids.OfUser(user.Uid));
        var descriptor = new SecurityDescriptor
        {
            Owner = Tree.Sids.OfUser(Alice.Uid),
            Group = Tree.Sids.OfGroup(Alice.Gid),
            Dacl = new AccessControlList(Allow(Alice), Allow(Bob)),
        };
        await OkAsync(Tree.Security.SetDescriptorAsync(_old, descriptor, Root));

        await OkAsync(new FileSuccession(Tree, Bob).InheritAsync(_old, _successor, default));

        Assert.That((await AttributesAsync(_successor)).HasDescriptor);
        Assert.That((await Tree.Security.ReadDescriptorAsync(_successor)).Descriptor!.ToBytes(), Is.EqualTo(descriptor.ToBytes()));
    }

    [Test]
    public async Task Who_may_not_write_a_file_cannot_pass_content_off_as_its_owners()
    {
        await OkAsync(Tree.Attributes.SetAsync(_old, Mode(0b110_100_100), null, Root));
        Assert.That(await new FileSuccession(Tree, Bob).InheritAsync(_old, _successor, default), Is.EqualTo(FileStatus.AccessDenied));
    }
}
