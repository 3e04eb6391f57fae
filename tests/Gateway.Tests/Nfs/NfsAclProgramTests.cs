using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.NfsAcl;
using Gateway.Protocol.Wire;

namespace Gateway.Tests.Nfs;

/// <summary>GETACL and SETACL, as Linux calls them.</summary>
public sealed class NfsAclProgramTests : NfsFixture
{
    private const NfsAclMask OfFile = NfsAclMask.Access | NfsAclMask.AccessCount;

    private static readonly RpcCredentials Alice = RpcCredentials.Sys(1000, 100, [], "client");

    /// <summary>u::rw-,u:1234:rwx,g::r--,m::rwx,o::---, of a file of root and the group of the team.</summary>
    private static readonly NfsAclEntry[] Named = [new(1, 0, 6), new(2, 1234, 7), new(4, 100, 4), new(0x10, 0, 7), new(0x20, 0, 0)];

    [Test]
    public async Task The_program_is_version_3_alone()
    {
        Assert.That((await Client.RawAsync(NfsAclProtocol.Program, 3, 0, [])).Header.Succeeded);
        Assert.That((await Client.RawAsync(NfsAclProtocol.Program, 2, 0, [])).Header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.ProgramMismatch));
        Assert.That((await Client.RawAsync(NfsAclProtocol.Program, 3, 3, [])).Header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.ProcedureUnavailable));
        Assert.That((await Client.RawAsync(NfsAclProtocol.Program, 3, 1, [1])).Header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.GarbageArguments));
        Assert.That((await Client.RawAsync(NfsAclProtocol.Program, 3, 2, [1])).Header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.GarbageArguments));
    }

    [Test]
    public async Task Without_a_list_the_mode_is_shown_with_a_mask()
    {
        var file = await Client.FileAsync(Root, "f");
        var read = await GetAsync(file, NfsAclMask.All);
        Assert.That(read.Access.ToArray(), Is.EqualTo(new NfsAclEntry[] { new(1, 0, 6), new(4, 100, 4), new(0x10, 0, 4), new(0x20, 0, 4) }));
        Assert.That(read.Default.Length, Is.Zero);
        Assert.That(read.Mask, Is.EqualTo(NfsAclMask.All));
        Assert.That(read.Attributes, Is.EqualTo(await Client.AttributesAsync(file)));
    }

    [Test]
    public async Task What_is_set_comes_back_and_counts()
    {
        var file = await Client.FileAsync(Root, "f");
        await Client.SetAttrAsync(file, new Nfs3SetAttributes { UserId = 1000, GroupId = 100 });
        var set = await SetAsync(Client, file, NfsAclMask.Access, Named);
        Assert.That(set.Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That(set.Attributes, Is.EqualTo(await Client.AttributesAsync(file)));
        Assert.That(set.Attributes!.Value.Mode, Is.EqualTo(0x1B8), "0670");
        Assert.That(
            (await GetAsync(file, OfFile)).Access.ToArray(),
            Is.EqualTo(new NfsAclEntry[] { new(1, 1000, 6), new(2, 1234, 7), new(4, 100, 4), new(0x10, 0, 7), new(0x20, 0, 0) }));
        using var named = await ConnectAsync(RpcCredentials.Sys(1234, 1234, [], "client"));
        Assert.That((await named.AccessAsync(file, Nfs3AccessBits.All)).Access, Is.EqualTo(
            Nfs3AccessBits.Read | Nfs3AccessBits.Modify | Nfs3AccessBits.Extend | Nfs3AccessBits.Execute));
    }

    [Test]
    public async Task A_directory_has_a_default_list_that_its_files_get()
    {
        var directory = await Client.DirectoryAsync(Root, "d");
        NfsAclEntry[] access = [new(1, 0, 7), new(4, 100, 5), new(0x10, 0, 5), new(0x20, 0, 5)];
        NfsAclEntry[] inherited = [.. Named.Select(entry => entry with { Type = entry.Type | NfsAclProtocol.DefaultFlag })];
        Assert.That((await SetAsync(Client, directory, NfsAclMask.Access | NfsAclMask.Default, access, inherited)).Status, Is.EqualTo(Nfs3Status.Ok));
        var read = await GetAsync(directory, NfsAclMask.All);
        Assert.That(read.Access.ToArray(), Is.EqualTo(access));
        Assert.That(read.Default.ToArray(), Is.EqualTo(inherited));

        var made = await Client.CreateAsync(directory, "f", attributes: new Nfs3SetAttributes { Mode = 0x1A4 });
        Assert.That((await GetAsync(made.Handle!.Value, OfFile)).Access.ToArray(), Is.EqualTo(Named.Select(entry => entry.Type == 0x10 ? entry with { Permissions = 4 } : entry)));

        await SetAsync(Client, directory, NfsAclMask.Access | NfsAclMask.Default, access, []);
        Assert.That((await GetAsync(directory, NfsAclMask.All)).Default.Length, Is.Zero, "an empty list takes it away");
    }

    [Test]
    public async Task The_room_that_Linux_leaves_for_an_absent_access_list_is_ignored()
    {
        var directory = await Client.DirectoryAsync(Root, "d");
        NfsAclEntry[] inherited = [new(0x1001, 0, 7), new(0x1004, 100, 7), new(0x1010, 0, 7), new(0x1020, 0, 7)];
        var set = await SetAsync(Client, directory, NfsAclMask.Access | NfsAclMask.Default, [], inherited, unusedBytes: 48);
        Assert.That(set.Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That((await GetAsync(directory, NfsAclMask.All)).Default.ToArray(), Is.EqualTo(inherited));
    }

    [Test]
    public async Task What_cannot_be_set_is_refused_with_the_attributes()
    {
        var file = await Client.FileAsync(Root, "f");
        using var alice = await ConnectAsync(Alice);
        var attributes = await Client.AttributesAsync(file);
        Assert.That(await SetAsync(alice, file, NfsAclMask.Access, Named), Is.EqualTo(new SetAclRes(Nfs3Status.NotOwner, attributes)));
        Assert.That(await SetAsync(Client, file, NfsAclMask.Access, Named[1..]), Is.EqualTo(new SetAclRes(Nfs3Status.Invalid, attributes)));
        Assert.That(await SetAsync(Client, file, (NfsAclMask)0x10, []), Is.EqualTo(new SetAclRes(Nfs3Status.Invalid, attributes)));
        Assert.That(await SetAsync(Client, file, NfsAclMask.Access, [.. Named, new(0x102, 1, 7)]), Is.EqualTo(new SetAclRes(Nfs3Status.Invalid, attributes)));
        NfsAclEntry[] many = [.. Named, .. Enumerable.Range(2000, NfsAclProtocol.EntriesMax - Named.Length + 1).Select(uid => new NfsAclEntry(2, (uint)uid, 7))];
        Assert.That((await SetAsync(Client, file, NfsAclMask.Access, many)).Status, Is.EqualTo(Nfs3Status.Invalid), "one too many");
        Assert.That((await SetAsync(Client, file, NfsAclMask.Access, many[..^1])).Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That((await GetAsync(file, OfFile)).Access.Length, Is.EqualTo(NfsAclProtocol.EntriesMax));
        Assert.That((await GetAsync(file, (NfsAclMask)0x10)).Status, Is.EqualTo(Nfs3Status.Invalid));

        await Client.RemoveAsync(Root, "f");
        Assert.That((await GetAsync(file, OfFile)).Status, Is.EqualTo(Nfs3Status.Stale));
        Assert.That((await SetAsync(Client, file, NfsAclMask.Access, Named)).Status, Is.EqualTo(Nfs3Status.Stale));
    }

    [Test]
    public async Task A_read_only_export_lets_nobody_set_lists()
    {
        var file = await Client.FileAsync(Root, "f");
        var rule = new ExportClientOptions { Match = "*", ReadOnly = true };
        Table.Replace([new ExportOptions { Path = "/files", Volume = "files", Clients = [rule] }]);
        Assert.That((await SetAsync(Client, file, NfsAclMask.Access, Named)).Status, Is.EqualTo(Nfs3Status.ReadOnly));
        Assert.That((await GetAsync(file, OfFile)).Status, Is.EqualTo(Nfs3Status.Ok));
        Table.Replace([new ExportOptions { Path = "/files", Volume = "files", Clients = [rule with { Match = "10.0.0.1" }] }]);
        Assert.That((await GetAsync(file, OfFile)).Status, Is.EqualTo(Nfs3Status.Access));
    }

    [Test]
    public async Task A_retransmission_gets_the_first_answer_also_after_a_restart()
    {
        const uint Xid = 77;
        var file = await Client.FileAsync(Root, "f");
        Client.NextXid = Xid;
        var first = await SetAsync(Client, file, NfsAclMask.Access, Named);
        await Client.SetAttrAsync(file, new Nfs3SetAttributes { Mode = 0x180 });
        Client.NextXid = Xid;
        Assert.That(await SetAsync(Client, file, NfsAclMask.Access, Named), Is.EqualTo(first));
        await RestartAsync();
        Client.NextXid = Xid;
        Assert.That(await SetAsync(Client, file, NfsAclMask.Access, Named), Is.EqualTo(first));
        Assert.That((await Client.AttributesAsync(file)).Mode, Is.EqualTo(0x180), "set once");
    }

    private static async Task<SetAclRes> SetAsync(
        NfsConnection client, Nfs3Handle handle, NfsAclMask mask, NfsAclEntry[] access, NfsAclEntry[]? inherited = null, int unusedBytes = 0)
    {
        var arguments = NfsConnection.Encode(writer =>
            new SetAclArgs { Handle = handle.Span, Mask = mask, Access = access, Default = inherited ?? [] }.Write(writer));
        var (header, results) = await client.RawAsync(NfsAclProtocol.Program, 3, (uint)NfsAclProcedure.SetAcl, [.. arguments, .. new byte[unusedBytes]]);
        Assert.That(header.Succeeded);
        Assert.That(SetAclRes.TryParse(results, out var parsed));
        return parsed;
    }

    private async Task<GetAclRes> GetAsync(Nfs3Handle handle, NfsAclMask mask)
    {
        var arguments = NfsConnection.Encode(writer => new GetAclArgs { Handle = handle.Span, Mask = mask }.Write(writer));
        var (header, results) = await Client.RawAsync(NfsAclProtocol.Program, 3, (uint)NfsAclProcedure.GetAcl, arguments);
        Assert.That(header.Succeeded);
        Assert.That(GetAclRes.TryParse(results, out var parsed));
        return parsed;
    }
}
