using Gateway.FileSystem;
using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Gateway.Tests.Nfs.Rpc;
using Gateway.Tests.Smb.Commands;

namespace Gateway.Tests.Smb.Sessions;

/// <summary>
/// Alice is in a group. Only that may enter <c>closed</c>, and write <c>listed</c>. Everybody may write <c>closed/f</c> and <c>free</c>.
/// </summary>
public sealed class GroupChangeTests : PersistentHost
{
    private const uint Team = 7000;
    private const uint ReadAndWrite = 0x12019F;
    private const uint Read = 0x120089;
    private const uint OpenOnly = 1;

    private UserDirectory Users => Host.Server.Authenticator.Users;

    [SetUp]
    public async Task CreateAsync()
    {
        await FollowAsync([Team]);
        var bob = Enter(client: 9, user: "bob");
        bob.CloseFile(bob.CreateDirectory("closed"));
        foreach (var name in new[] { @"closed\f", "listed", "free" }) bob.WriteAll(name, "text"u8);
        await GiveAsync(await GiveAsync(Host.Tree.Root, "closed", 0b111_111_000), "f", 0b110_110_110);
        await GiveAsync(Host.Tree.Root, "listed", 0b110_110_100);
        await GiveAsync(Host.Tree.Root, "free", 0b110_110_110);
    }

    [Test]
    public async Task A_session_loses_a_group_and_gets_it_back_at_once()
    {
        var session = Enter();
        await SetGroupsAsync([]);
        Assert.That((Open(session, @"closed\f", Read).Status, Open(session, "listed").Status), Is.EqualTo((NtStatus.AccessDenied, NtStatus.AccessDenied)));

        await SetGroupsAsync([Team]);
        Assert.That(Open(session, @"closed\f").Status, Is.EqualTo(NtStatus.Success));
    }

    [Test]
    public async Task Only_the_opens_that_needed_the_group_are_closed()
    {
        var session = Enter();
        var own = session.CreateFile("own");
        await Host.Tree.Attributes.SetAsync(Host.Tree.Opens.Names.Find(Host.Tree.Root, "own"u8)!.Value, new AttributeChanges { Mode = 0b100_100_100 }, null, Caller.Root);
        SmbFileId[] lost = [Open(session, @"closed\f", Read).FileId, Open(session, "listed").FileId, Open(session, "closed", Read).FileId];
        SmbFileId[] kept = [own, Open(session, "free").FileId, Open(session, "listed", Read).FileId];
        await SetGroupsAsync([]);
        await ReviewedAsync();

        Assert.That(lost.Select(file => session.Ask(Smb2Command.Close, Bodies.Close(file)).Status), Has.All.EqualTo(NtStatus.FileClosed));
        session.WriteFile(own, 0, "more"u8);
        Assert.That(kept.Select(file => session.ReadFile(file, 0, 4).Length), Has.All.EqualTo(4));
    }

    [Test]
    public async Task An_open_that_stays_cannot_be_moved_to_where_the_group_could()
    {
        var session = Enter();
        var own = session.CreateFile("own", Everything);
        await SetGroupsAsync([]);
        await ReviewedAsync();

        Assert.That(session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(own, 1, 10, Bodies.RenameContent(@"closed\own", replace: false))).Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public async Task An_open_that_is_still_being_made_is_checked_too()
    {
        var (bob, session) = (Enter(client: 2, user: "bob"), Enter());
        var held = bob.Ask(Smb2Command.Create, Bodies.Create("listed", Read, OpenOnly, 0, 7, 9)).Require(NtStatus.Success).FileId;
        var asked = session.Send(Smb2Command.Create, Bodies.Create("listed", ReadAndWrite, OpenOnly));
        bob.AwaitNotification();
        await SetGroupsAsync([]);
        bob.CloseFile(held);
        var reply = session.Await(asked);
        await ReviewedAsync();

        Assert.That(reply.Status == NtStatus.AccessDenied || session.Ask(Smb2Command.Write, Bodies.Write(reply.FileId, 0, "x"u8)).Status == NtStatus.FileClosed);
    }

    [Test]
    public async Task An_open_that_waits_for_its_client_is_closed([Values("group", "disable", "password")] string cause)
    {
        var first = Enter();
        var file = OpenPersistently(first);
        first.Link.Break();
        await Eventually.HoldsAsync(() => Host.Server.Opens.ListAll().Single().Session is null);
        await Users.ChangeAsync(SmbHost.User, cause switch { "group" => new(Groups: []), "disable" => new(Disabled: true), _ => new(SmbHost.Password) }, default);
        await Eventually.HoldsAsync(() => Host.Tree.Opens.PersistentCount == 0);
        await Users.ChangeAsync(SmbHost.User, new(Disabled: false), default);

        Assert.That(Reconnect(Enter(), file, name: @"closed\f").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
    }

    [Test]
    public async Task An_open_of_another_gateway_is_checked_when_it_is_reconnected([Values] bool hasLeft)
    {
        var file = OpenPersistently(Enter());
        await FailOverAsync();
        await FollowAsync(hasLeft ? [] : [Team]);
        Assert.That(Reconnect(Enter(), file, name: @"closed\f").Status, Is.EqualTo(hasLeft ? NtStatus.AccessDenied : NtStatus.Success));

        if (!hasLeft) await SetGroupsAsync([]);
        await Eventually.HoldsAsync(() => Host.Tree.Opens.PersistentCount == 0);
    }

    private static SmbReply Open(SmbSession session, string name, uint access = ReadAndWrite) => session.Ask(Smb2Command.Create, Bodies.Create(name, access, OpenOnly));

    private static SmbFileId OpenPersistently(SmbSession session) => session
        .Ask(Smb2Command.Create, Bodies.Create(@"closed\f", ReadAndWrite, OpenOnly, contexts: Bodies.DurableContext(Create, flags: Persistent))).Require(NtStatus.Success).FileId;

    private Task ReviewedAsync() => Eventually.HoldsAsync(() => Host.Server.Opens.ListAll().All(open => open.User!.Groups.Count == 0));

    private Task FollowAsync(uint[] groups)
    {
        Users.RightsChanged += Host.Server.ReviewUsers;
        return SetGroupsAsync(groups);
    }

    private async Task SetGroupsAsync(uint[] groups) => await Users.ChangeAsync(SmbHost.User, new UserChange(Groups: groups), default);

    private async Task<InodeId> GiveAsync(InodeId directory, string name, uint mode)
    {
        var inode = Host.Tree.Opens.Names.Find(directory, System.Text.Encoding.UTF8.GetBytes(name))!.Value;
        await Host.Tree.Attributes.SetAsync(inode, new AttributeChanges { Uid = 0, Gid = Team, Mode = mode }, null, Caller.Root);
        return inode;
    }
}
