using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using static Gateway.Tests.FileSystem.Security.Descriptors;

namespace Gateway.Tests.FileSystem.Security;

/// <summary>POSIX ACLs and descriptors grant the same users the same rights, whichever was set.</summary>
[Category("Slow")]
internal sealed class PosixMappingTests
{
    private const uint Uid = 1000;
    private const uint Gid = 100;
    private const int Seed = 11;
    private const AccessMask Modify = (AccessMask)0x1301BF;

    private static readonly uint[] Users = [Uid, 1001, 1002];
    private static readonly uint[] Groups = [Gid, 200, 300];

    /// <summary>All users in all sets of groups, and an anonymous user.</summary>
    private static readonly Caller[] Population =
    [
        .. from uid in (uint[])[.. Users, 1003] from groups in Subsets() select new Caller(uid, 999, groups),
        new Caller(Caller.Nobody, Caller.Nobody),
    ];

    [Test]
    public void A_descriptor_of_a_list_grants_what_the_list_does()
    {
        var random = new Random(Seed);
        for (var round = 0; round < 3000; round++)
        {
            var list = RandomList(random);
            var descriptor = PosixMapping.ToDescriptor(new PosixAcls(list, null), Uid, Gid, false, directory: true, Map);
            foreach (var caller in Population)
            {
                var granted = AccessCheck.Granted(descriptor, TokenOf(caller));
                var bits = Asked(list, caller);
                var what = $"seed {Seed}, round {round}: {list} for {caller.Uid} in {string.Join(' ', caller.Groups.ToArray())}";
                Assert.That(ModeMapping.Bits(granted), Is.EqualTo(bits), what);
                Assert.That((granted & AccessMask.DeleteChild) != 0, Is.EqualTo((bits & 2) != 0), what);
                Assert.That((granted & AccessMask.WriteDacl) != 0, Is.EqualTo(caller.Uid == Uid), what);
            }
        }
    }

    [Test]
    public void A_list_comes_back_from_its_descriptor_with_the_same_rights()
    {
        var random = new Random(Seed);
        for (var round = 0; round < 3000; round++)
        {
            var lists = new PosixAcls(RandomList(random), random.Next(2) == 0 ? null : RandomList(random));
            var written = PosixMapping.ToDescriptor(lists, Uid, Gid, false, directory: true, Map)
                .With(new SecurityDescriptor(), SecurityInformation.None);
            var read = PosixMapping.ToAcls(written, Uid, Gid, lists.Access.Mode, Map);
            foreach (var caller in Population)
                Assert.That(Asked(read.Access, caller), Is.EqualTo(Asked(lists.Access, caller)), $"round {round}: {lists.Access} as {read.Access}");
            Assert.That(read.Default is null, Is.EqualTo(lists.Default is null));
            if (lists.Default is not { } inherited) continue;
            foreach (var caller in Population)
                Assert.That(Asked(read.Default!, caller), Is.EqualTo(Asked(inherited, caller)), $"round {round}: {inherited} as {read.Default}");
        }
    }

    [Test]
    public void Nobody_gets_more_by_the_list_than_by_a_descriptor_that_was_set()
    {
        var random = new Random(Seed);
        Sid[] sids =
        [
            .. Users.Select(Map.OfUser), .. Groups.Select(Map.OfGroup), WellKnownSids.Everyone, WellKnownSids.AuthenticatedUsers,
            WellKnownSids.Users, WellKnownSids.OwnerRights, WellKnownSids.Network, WellKnownSids.CreatorOwner, Map.OfUser(Caller.Nobody),
        ];
        AccessMask[] masks =
            [AccessMask.FileAll, AccessMask.FileRead, AccessMask.FileWrite, AccessMask.ReadData, AccessMask.WriteData, AccessMask.Execute, Modify];
        for (var round = 0; round < 5000; round++)
        {
            var entries = Enumerable.Range(0, random.Next(7)).Select(_ => new AccessControlEntry(
                random.Next(3) == 0 ? AceType.AccessDenied : AceType.AccessAllowed,
                random.Next(8) == 0 ? AceFlags.InheritOnly : AceFlags.None,
                masks[random.Next(masks.Length)],
                sids[random.Next(sids.Length)])).ToArray();
            var descriptor = With(entries) with { Owner = random.Next(8) == 0 ? WellKnownSids.Everyone : Owner };
            var list = PosixMapping.ToAcls(descriptor, Uid, Gid, ModeMapping.ToMode(descriptor, Map, Uid, Gid, true), Map).Access;
            foreach (var caller in Population)
            {
                var more = Asked(list, caller) & ~ModeMapping.Bits(AccessCheck.Granted(descriptor, TokenOf(caller)));
                Assert.That(more, Is.Zero, $"seed {Seed}, round {round}: {list} for {caller.Uid} in {string.Join(' ', caller.Groups.ToArray())}");
            }
        }
    }

    [Test]
    public void Lists_that_people_set_on_windows_show_them()
    {
        var ben = Map.OfUser(1001);
        var team = Map.OfGroup(200);
        Assert.That(Shown(Allow(Owner, AccessMask.FileAll), Allow(ben, Modify), Allow(team, AccessMask.FileRead)), Is.EqualTo("u::rwx,u:1001:rwx,g::---,g:200:r--,m::rwx,o::---"));
        Assert.That(Shown(Deny(ben, AccessMask.FileAll), Allow(Owner, AccessMask.FileAll), Allow(WellKnownSids.Everyone, AccessMask.FileRead)), Is.EqualTo("u::rwx,u:1001:---,g::r--,m::r--,o::r--"));
        Assert.That(Shown(Allow(WellKnownSids.AuthenticatedUsers, Modify)), Is.EqualTo("u::rwx,g::rwx,o::---"));
        Assert.That(PosixMapping.ToAcls(With() with { Dacl = null }, Uid, Gid, 0x1FF, Map).Access.ToString(), Is.EqualTo("u::rwx,g::rwx,o::rwx"));
    }

    [Test]
    public void Children_inherit_a_default_list_only_when_it_is_said_for_everybody()
    {
        const AceFlags All = Files | Directories;
        AccessControlEntry[] some = [Allow(Owner, AccessMask.FileAll), Allow(Map.OfUser(1001), Modify, All)];
        AccessControlEntry[] classes =
        [
            Allow(WellKnownSids.CreatorOwner, AccessMask.FileAll, All | ChildrenOnly),
            Allow(WellKnownSids.CreatorGroup, AccessMask.FileRead, All | ChildrenOnly),
            Allow(WellKnownSids.Everyone, AccessMask.Synchronize, All),
        ];
        Assert.That(Lists(some).Default, Is.Null);
        Assert.That(Lists([.. some, .. classes]).Default!.ToString(), Is.EqualTo("u::rwx,u:1001:rwx,g::r--,m::rwx,o::---"));
        Assert.That(Lists([.. some, .. classes.Select(entry => entry with { Flags = entry.Flags | OneLevel })]).Default, Is.Null);
    }

    [Test]
    public void A_list_of_too_many_people_is_shown_by_the_bits()
    {
        var entries = Enumerable.Range(5000, PosixAcl.EntriesMax).Select(uid => Allow(Map.OfUser((uint)uid), AccessMask.FileRead));
        Assert.That(PosixMapping.ToAcls(With([.. entries]), Uid, Gid, 0x1C0, Map).Access.ToString(), Is.EqualTo("u::rwx,g::---,o::---"));
    }

    [Test]
    public void A_list_that_is_too_long_for_a_descriptor_is_not_shortened()
    {
        var named = Enumerable.Range(5000, PosixAcl.EntriesMax - 4).Select(uid => new PosixEntry(PosixTag.User, 0, (uint)uid));
        Assert.That(PosixAcl.TryMake([.. PosixAcl.OfMode(0x1FF).Entries, new PosixEntry(PosixTag.Mask, 7), .. named], out var list));
        var descriptor = PosixMapping.ToDescriptor(new PosixAcls(list, null), Uid, Gid, false, directory: false, Map);
        Assert.That(AccessCheck.Granted(descriptor, Token(5000)) & AccessMask.ReadData, Is.EqualTo(AccessMask.None), "it counts in full");
        Assert.That(() => descriptor.ToBytes(), Throws.InvalidOperationException);
    }

    private static string Shown(params AccessControlEntry[] entries) => Lists(entries).Access.ToString();

    private static PosixAcls Lists(AccessControlEntry[] entries) => PosixMapping.ToAcls(With(entries), Uid, Gid, 0, Map);

    private static SecurityToken TokenOf(in Caller caller) => new(caller, Map, caller.Uid == Caller.Nobody);

    private static IEnumerable<uint[]> Subsets() => Enumerable.Range(0, 1 << Groups.Length)
        .Select(set => Groups.Where((_, index) => (set & (1 << index)) != 0).ToArray());

    /// <summary>The algorithm of acl(5), as it is written there, for one right after the other.</summary>
    private static uint Asked(PosixAcl list, in Caller caller)
    {
        var entries = list.Entries.ToArray();
        var mask = entries.Where(entry => entry.Tag == PosixTag.Mask).Select(entry => entry.Permissions).FirstOrDefault(7u);
        var uid = caller.Uid;
        if (uid == Uid) return entries.Single(entry => entry.Tag == PosixTag.Owner).Permissions;

        var named = entries.Where(entry => entry.Tag == PosixTag.User && entry.Id == uid).ToArray();
        if (named.Length > 0) return named[0].Permissions & mask;

        var groups = caller.Groups.ToArray();
        var matching = entries.Where(entry => (entry.Tag == PosixTag.OwningGroup && groups.Contains(Gid))
            || (entry.Tag == PosixTag.Group && groups.Contains(entry.Id))).ToArray();
        return matching.Length > 0
            ? matching.Aggregate(0u, (bits, entry) => bits | entry.Permissions) & mask
            : entries.Single(entry => entry.Tag == PosixTag.Others).Permissions;
    }

    private static PosixAcl RandomList(Random random)
    {
        var entries = new List<PosixEntry>(PosixAcl.OfMode((uint)random.Next(512)).Entries.ToArray());
        foreach (var uid in Users.Where(_ => random.Next(3) == 0)) entries.Add(new PosixEntry(PosixTag.User, (uint)random.Next(8), uid));
        foreach (var gid in Groups.Where(_ => random.Next(3) == 0)) entries.Add(new PosixEntry(PosixTag.Group, (uint)random.Next(8), gid));
        if (entries.Count > 3 || random.Next(4) == 0) entries.Add(new PosixEntry(PosixTag.Mask, (uint)random.Next(8)));
        Assert.That(PosixAcl.TryMake(entries, out var list));
        return list;
    }
}
