using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Nfs;

/// <summary>Callers who are users of the gateway are in the groups it knows, beyond the 16 that AUTH_SYS has room for.</summary>
public sealed class KnownGroupsTests : NfsFixture
{
    private const uint Team = 5017;
    private const Nfs3AccessBits Writing = Nfs3AccessBits.Modify | Nfs3AccessBits.Extend;

    private static readonly uint[] Twenty = [.. Enumerable.Range(5001, 20).Select(gid => (uint)gid)];

    private readonly ControlDirectory _control = new();
    private readonly UserDirectory _users;

    public KnownGroupsTests() => _users = _control.Users();

    private protected override KnownGroups Groups => new(_users.Known);

    [OneTimeTearDown]
    public void RemoveControl() => _control.Dispose();

    [SetUp]
    public async Task AddAsync() => await _users.AddAsync(new NewUser("many", "p") { Uid = 4000, Gid = 100, Groups = Twenty }, default);

    [TearDown]
    public async Task RemoveAsync()
    {
        foreach (var user in await _users.ListAsync(default)) await _users.RemoveAsync(user.Name, default);
    }

    [Test]
    public async Task The_seventeenth_group_counts()
    {
        var team = await TeamAsync();
        using var client = await ConnectAsync(RpcCredentials.Sys(4000, 100, Twenty.AsSpan(0, 16), "client"));
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Writing));
        Assert.That((await client.CreateAsync(team, "f")).Status, Is.EqualTo(Nfs3Status.Ok));

        using var stranger = await ConnectAsync(RpcCredentials.Sys(4001, 100, Twenty.AsSpan(0, 16), "client"));
        Assert.That((await stranger.AccessAsync(team, Writing)).Access, Is.EqualTo(Nfs3AccessBits.None));
        Assert.That((await stranger.CreateAsync(team, "g")).Status, Is.EqualTo(Nfs3Status.Access));
    }

    [Test]
    public async Task Groups_that_only_the_client_knows_still_count()
    {
        var team = await TeamAsync(6000);
        using var client = await ConnectAsync(RpcCredentials.Sys(4000, 100, [6000], "client"));
        Assert.That((await client.CreateAsync(team, "f")).Status, Is.EqualTo(Nfs3Status.Ok));
    }

    [Test]
    public async Task A_change_of_the_users_counts_at_once_on_a_connection_that_is_there()
    {
        var team = await TeamAsync();
        using var client = await ConnectAsync(RpcCredentials.Sys(4000, 100, [], "client"));
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Writing));
        await _users.ChangeAsync("many", new(Disabled: true), default);
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Nfs3AccessBits.None), "disabled");
        await _users.ChangeAsync("many", new(Disabled: false), default);
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Writing));
        await _users.RemoveAsync("many", default);
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Nfs3AccessBits.None), "removed");
    }

    [Test]
    public async Task A_retransmission_is_one_though_the_groups_have_changed()
    {
        var team = await TeamAsync();
        using var client = await ConnectAsync(RpcCredentials.Sys(4000, 100, [Team], "client"));
        var xid = client.NextXid;
        var made = await client.MkDirAsync(team, "d");
        await _users.RemoveAsync("many", default);
        client.NextXid = xid;
        Assert.That((await client.MkDirAsync(team, "d")).Handle, Is.EqualTo(made.Handle));
    }

    [TestCase(Squash.Root, 0u, "root is nobody and in nobody's groups")]
    [TestCase(Squash.All, 4000u, "whoever it is, it acts as the anonymous user")]
    public async Task Who_is_squashed_has_no_groups_of_his_own(object squash, uint uid, string why)
    {
        await _users.AddAsync(new NewUser("root", "p") { Uid = 0, Gid = 0, Groups = Twenty }, default);
        var team = await TeamAsync();
        var rule = new ExportClientOptions { Match = "*", Squash = (Squash)squash, AnonymousUserId = 4000, AnonymousGroupId = 4000 };
        Table.Replace([new ExportOptions { Path = "/files", Volume = "files", Clients = [rule] }]);
        using var client = await ConnectAsync(RpcCredentials.Sys(uid, uid, [], "client"));
        Assert.That((await client.AccessAsync(team, Writing)).Access, Is.EqualTo(Nfs3AccessBits.None), why);
    }

    private async Task<Nfs3Handle> TeamAsync(uint gid = Team)
    {
        var made = await Client.MkDirAsync(Root, "team", 0x1F8);
        Assert.That((await Client.SetAttrAsync(made.Handle!.Value, new Nfs3SetAttributes { GroupId = gid })).Status, Is.EqualTo(Nfs3Status.Ok));
        return made.Handle!.Value;
    }
}
