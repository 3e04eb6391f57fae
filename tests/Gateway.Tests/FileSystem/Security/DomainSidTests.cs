using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.FileSystem.Security;

/// <summary>SIDs of Active Directory, which do not tell users from groups.</summary>
public sealed class DomainSidTests : TreeFixture
{
    private const uint Ann = 401_101;
    private const uint Ben = 401_102;
    private const uint Staff = 400_513;
    private const uint Sales = 401_200;

    private static readonly Sid Foreign = Sid.Parse("S-1-5-21-9-9-9-1000");

    private DomainIds? _joined;

    protected override SidMap OwnSids => new(Guid.Empty) { FindJoined = () => _joined };

    [SetUp]
    public void Join() => _joined = TestRealm.Ids;

    [Test]
    public async Task Entries_from_before_the_join_apply_after_it()
    {
        _joined = null;
        var (file, owner) = (await CreateAsync(Tree.Root, "f", Root), TokenOf(Ann).User);
        var denied = new[] { SidOf(Sales), Tree.Sids.OfUser(Ben), Foreign }.Select(sid => Descriptors.Deny(sid, AccessMask.FileAll));
        await OkAsync(Tree.Security.SetDescriptorAsync(file, new() { Dacl = new(denied.Append(Descriptors.Allow(WellKnownSids.Everyone, AccessMask.FileAll))) }, Root));
        var other = await CreateAsync(Tree.Root, "g", Root);
        await OkAsync(Tree.Security.SetDescriptorAsync(other, new() { Dacl = new(denied.First(), Descriptors.Allow(WellKnownSids.Everyone, AccessMask.FileAll)) }, Root));
        Assert.That((await AttributesAsync(other)).Mode & 7, Is.EqualTo(7), "the bits know nothing of the entry");

        Join();
        Assert.That(TokenOf(Ann).User, Is.EqualTo(owner), "durable handles are bound to it");
        foreach (var (inode, caller, reads) in new (InodeId, Caller, bool)[]
        {
            (file, Alice, true), (file, new(Ann, Staff), true), (file, new(Ben, Staff), false), (other, new(Ann, Sales), false),
            (file, new(Ann, Staff) { OtherSids = [Foreign.ToBytes()] }, false),
        })
        {
            Assert.That((await Tree.Security.AccessAsync(inode, AccessRights.Read, caller)).Granted != 0, Is.EqualTo(reads), $"{caller.Uid}:{caller.Gid}");
        }
    }

    [Test]
    public void Entries_for_everyone_give_a_computer_nothing_and_still_deny()
    {
        var token = new SecurityToken(new Caller(Ann, Staff) { MustBeNamed = true }, Tree.Sids);
        var named = Descriptors.Allow(SidOf(Staff), AccessMask.ReadData | AccessMask.WriteData);
        foreach (var all in new[] { WellKnownSids.Everyone, WellKnownSids.AuthenticatedUsers, WellKnownSids.Users, WellKnownSids.Network })
        {
            var list = new AccessControlList(Descriptors.Deny(all, AccessMask.WriteData), Descriptors.Allow(all, AccessMask.FileAll), named);
            Assert.That(AccessCheck.Granted(new() { Owner = all, Dacl = list }, token), Is.EqualTo(AccessMask.ReadData), $"{all}");
        }

        Assert.That(AccessCheck.Granted(new(), token), Is.EqualTo(AccessMask.None), "without a DACL");
    }

    [Test]
    public void A_ticket_gives_no_account_of_the_cluster()
    {
        Sid[] claimed = [Tree.Sids.OfUser(0), Tree.Sids.OfGroup(100), Tree.Sids.Domain.With(500), WellKnownSids.Administrators, Foreign];
        var token = new SecurityToken(new Caller(Ann, Staff) { OtherSids = [.. claimed.Select(sid => sid.ToBytes())] }, Tree.Sids);
        Assert.That(claimed.Where(token.WithTraversalBypass().Contains), Is.EqualTo(new[] { Foreign }));
    }

    [Test]
    public void Bits_keep_users_and_groups_apart_also_when_a_client_writes_them_back()
    {
        var derived = ModeMapping.FromMode(Sales, Ann, 0x1B0, directory: false, Tree.Sids);
        var shown = ClientSids.Show(derived, Tree.Sids);
        Assert.That((shown.Owner, shown.Group, shown.Dacl!.Entries[0].Sid), Is.EqualTo((SidOf(Sales), SidOf(Ann), SidOf(Sales))));
        Assert.That(AccessCheck.AllowsReading(derived, TokenOf(Ann, Sales)), Is.False);
        Assert.That(ClientSids.Take(shown, derived, TokenOf(0)), Is.EqualTo(derived));
    }

    [TestCase(Ann, Sales, Ann, Description = "nobody escapes a quota")]
    [TestCase(Ben, Ben, Ben)]
    [TestCase(0u, Ben, Ben)]
    public async Task The_uid_follows_an_owner_who_is_no_group_of_the_caller(uint caller, uint owner, uint uid)
    {
        var file = await CreateAsync(Tree.Root, "f", new Caller(Ann, Staff).Trusted());
        var stored = ClientSids.Take(new() { Owner = SidOf(owner), Group = SidOf(Sales) }, null, TokenOf(caller, Sales));
        await OkAsync(Tree.Security.SetDescriptorAsync(file, stored, Root));
        var attributes = await AttributesAsync(file);
        Assert.That((attributes.Uid, attributes.Gid, ClientSids.Show(stored, Tree.Sids).Owner), Is.EqualTo((uid, Sales, SidOf(owner))));
    }

    [Test]
    public void Neither_bits_nor_POSIX_ACLs_grant_more_than_their_descriptor()
    {
        var (random, sids) = (new Random(51), Tree.Sids);
        uint[] ids = [Ann, Ben, Staff, Sales];
        Sid[] named = [.. ids.Select(SidOf), sids.OfUser(Ann), sids.OfGroup(Sales), Foreign, WellKnownSids.Everyone, WellKnownSids.OwnerRights];
        for (var round = 0; round < 20_000; round++)
        {
            var (uid, gid) = (Any(ids), Any(ids));
            var entries = random.GetItems(named, random.Next(1, 6)).Select(sid => new AccessControlEntry((AceType)random.Next(2), 0, AccessMask.FileRead, sid));
            var descriptor = new SecurityDescriptor { Owner = Any([SidOf(uid), sids.OfUser(uid)]), Dacl = new(entries) };
            var caller = new Caller(Any(ids), Any(ids), random.GetItems(ids, random.Next(2))) { OtherSids = random.Next(2) == 0 ? null : [Foreign.ToBytes()] };
            if (Reads(descriptor, caller)) continue;

            var mode = ModeMapping.ToMode(descriptor, sids, uid, gid, directory: false);
            var lists = PosixMapping.ToAcls(descriptor, uid, gid, mode, sids);
            Assert.That(Reads(ModeMapping.FromMode(uid, gid, mode, false, sids), caller), Is.False, $"bits, round {round}");
            Assert.That(Reads(PosixMapping.ToDescriptor(lists, uid, gid, false, false, sids), caller), Is.False, $"ACL, round {round}");
        }

        T Any<T>(T[] items) => items[random.Next(items.Length)];

        bool Reads(SecurityDescriptor descriptor, Caller caller) => AccessCheck.Granted(descriptor, new(caller, sids)).HasFlag(AccessMask.ReadData);
    }

    private static Sid SidOf(uint id) => TestRealm.Ids.SidOf(id)!;

    private SecurityToken TokenOf(uint uid, params uint[] groups) => new(new Caller(uid, Staff, groups), Tree.Sids);
}
