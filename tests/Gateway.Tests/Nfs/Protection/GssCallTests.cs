using System.Security.Cryptography;
using Gateway.Nfs.Rpc.Gss;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Nfs.Protection;

public sealed class GssCallTests : ProtectionFixture
{
    [Test]
    public async Task Files_belong_to_the_ticket_and_come_back_whole([Values] RpcGssProtection protection)
    {
        var ann = await LogOnAsync(protection);
        var file = await ann.FileAsync(Root, "f");
        foreach (var content in new[] { 1, 900, 4097, 1 << 20 }.Select(RandomNumberGenerator.GetBytes))
        {
            await ann.WriteAsync(file, 0, content);
            Assert.That((await ann.ReadAsync(file, 0, 1 << 20)).Content, Is.EqualTo(content));
        }

        Assert.That((await ann.AttributesAsync(file)).UserId, Is.EqualTo(401_104));
    }

    [Test]
    public async Task Any_program_is_served_under_every_split([Values] RpcGssProtection protection)
    {
        var (ann, text) = (await LogOnAsync(protection), "a secret of ann."u8.ToArray());
        for (var at = 0; Echo(ann, text) is var call && at < call.Length; at++)
        {
            await ann.Socket.SendAsync(RpcSocket.Fragment(call[..at], last: false));
            Assert.That((await ann.Gss!.CallAsync(ann.Socket, call[at..])).Results, Is.EqualTo(text));
        }

        await ann.Socket.SendAsync(RpcSocket.Marked(Echo(ann, text)));
        Assert.That((await ann.Socket.ReceiveAsync()).AsSpan().IndexOf(text) < 0, Is.EqualTo(protection == RpcGssProtection.Privacy));
    }

    [TestCase(1u, 3u, 0u, RpcAcceptStatus.ProgramUnavailable)]
    [TestCase(ProbeProgram.ProgramNumber, 4u, 0u, RpcAcceptStatus.ProgramMismatch)]
    [TestCase(ProbeProgram.ProgramNumber, 3u, ProbeProgram.Throw, RpcAcceptStatus.SystemError)]
    public async Task Errors_have_a_verifier(uint program, uint version, uint procedure, RpcAcceptStatus expected) =>
        Assert.That((await (await LogOnAsync(RpcGssProtection.Privacy)).RawAsync(program, version, procedure, [])).Header.AcceptStatus, Is.EqualTo(expected));

    [TestCase(RpcGssProtection.Integrity)]
    [TestCase(RpcGssProtection.Privacy)]
    public async Task No_altered_or_truncated_call_runs(RpcGssProtection protection)
    {
        var ann = await LogOnAsync(protection);
        for (var at = 0; Echo(ann, new byte[8]) is var call && at < call.Length; at++)
        {
            call[at] ^= 0x11;
            foreach (var wrong in new[] { call, Echo(ann, new byte[8])[..at] })
            {
                using var socket = await Host.ConnectAsync();
                await socket.SendAsync(RpcSocket.Marked(wrong));
                Assert.That(RpcReplyHeader.TryParse(await socket.ReceiveAsync(), out var header) && header.Succeeded, Is.False, $"byte {at}");
            }
        }

        var (earlier, later) = (Echo(ann, new byte[8]), Echo(ann, new byte[8]));
        RpcCall.Parse(later, out var parsed);
        byte[] spliced = [.. later[..parsed.HeaderBytes], .. earlier[parsed.HeaderBytes..]];
        Assert.That((await ann.Gss!.CallAsync(ann.Socket, spliced)).Header.AcceptStatus, Is.EqualTo(RpcAcceptStatus.GarbageArguments));
        Assert.That(Host.Metrics.CountersOf("probe").RequestsTotal, Is.Zero);
        Assert.That(Host.Metrics.RpcRefusalsOf(RpcRefusal.Altered), Is.Positive);
        Assert.That(await TryAsync(ann, Root), Is.EqualTo(RpcAuthStatus.Ok));
    }

    [Test]
    public async Task A_replay_runs_on_no_connection_and_no_gateway([Values] RpcGssProtection protection)
    {
        var ann = await LogOnAsync(protection);
        var (overtaken, call) = (Echo(ann, []), Echo(ann, []));
        await ann.Gss!.CallAsync(ann.Socket, call);
        await ann.Socket.SendAsync(RpcSocket.Marked(overtaken));
        Assert.That((await ann.Socket.ReplyAsync()).Header.Succeeded);
        foreach (var connection in new[] { ann, Plain })
        {
            await connection.Socket.SendAsync(RpcSocket.Marked(call));
            await connection.AttributesAsync(Root);
        }

        Assert.That((Host.Metrics.CountersOf("probe").RequestsTotal, Host.Metrics.RpcRefusalsOf(RpcRefusal.Replayed)), Is.EqualTo((2, 2)));
        await RestartAsync();
        Assert.That((await ann.Gss.CallAsync(Plain.Socket, call)).Header.AuthStatus, Is.EqualTo(RpcAuthStatus.GssCredentialProblem));
    }

    [Test]
    public void The_window_admits_exactly_the_new_numbers_in_it()
    {
        var (window, seen, random, highest) = (new SequenceWindow(), new HashSet<int>(), new Random(1), 0);
        for (var round = 0; round < 50_000; round++)
        {
            var number = Math.Max(0, highest + random.Next(-1100, round % 500 == 0 ? 3000 : 20));
            Assert.That(window.TryAdd((uint)number), Is.EqualTo(number > highest - SequenceWindow.Size && seen.Add(number)));
            highest = Math.Max(highest, number);
        }
    }

    [Test]
    public async Task A_recorded_reply_is_for_the_same_user_in_any_context()
    {
        var made = await (await LogOnAsync(RpcGssProtection.Privacy)).MkDirAsync(Root, "d");
        await RestartAsync();
        Assert.That((await (await LogOnAsync(RpcGssProtection.Privacy)).MkDirAsync(Root, "d")).Handle, Is.Not.Null.And.EqualTo(made.Handle));

        var bob = await LogOnAsync(RpcGssProtection.Privacy, TestTicket.Of(TestRealm.Logon("bob", 1105)));
        Assert.That((await bob.MkDirAsync(Root, "d")).Status, Is.EqualTo(Nfs3Status.Exists));
    }

    [Test]
    public async Task A_change_that_is_renumbered_after_a_failover_gets_its_reply_once([Values] RpcGssProtection protection)
    {
        var before = await LogOnAsync(protection);
        var made = await before.MkDirAsync(Root, "d");
        await RestartAsync();
        var refused = await (await ConnectAsync(before.Gss)).RawAsync(Nfs3Protocol.Program, 3, (uint)Nfs3Procedure.MkDir, NfsConnection.MkDirArguments(Root, "d"));
        Assert.That(refused.Header.AuthStatus, Is.EqualTo(RpcAuthStatus.GssCredentialProblem));

        var after = await LogOnAsync(protection);
        for (var sent = 0; sent < 2; sent++)
        {
            after.NextXid = 5000;
            Assert.That((await after.MkDirAsync(Root, "d")).Handle, Is.Not.Null.And.EqualTo(made.Handle));
        }

        Assert.That((await after.MkDirAsync(Root, "d")).Status, Is.EqualTo(Nfs3Status.Exists));
    }

    [Test]
    public async Task A_change_does_not_run_twice_after_two_failovers([Values("answered", "lost", "not sent")] string renumbered)
    {
        var client = await LogOnAsync(RpcGssProtection.Privacy);
        client.NextXid = 4000;
        var made = await client.MkDirAsync(Root, "d");
        await FailOverAndRepeatAsync(4000);
        if (renumbered != "not sent") client = await LogOnAsync(RpcGssProtection.Privacy);
        client.NextXid = 5000;
        if (renumbered == "answered") Assert.That((await client.MkDirAsync(Root, "d")).Handle, Is.EqualTo(made.Handle));

        await (renumbered == "not sent" ? RestartAsync() : FailOverAndRepeatAsync(5000));
        var last = await LogOnAsync(RpcGssProtection.Privacy);
        last.NextXid = 6000;
        Assert.That((await last.MkDirAsync(Root, "d")).Handle, Is.Not.Null.And.EqualTo(made.Handle));
        Assert.That((await last.MkDirAsync(Root, "d")).Status, Is.EqualTo(Nfs3Status.Exists));

        await RestartAsync();
        Assert.That((await (await LogOnAsync(RpcGssProtection.Privacy)).MkDirAsync(Root, "d")).Status, Is.EqualTo(Nfs3Status.Exists));

        async Task FailOverAndRepeatAsync(uint xid)
        {
            await RestartAsync();
            var again = await ConnectAsync(client.Gss);
            again.NextXid = xid;
            var refused = await again.RawAsync(Nfs3Protocol.Program, 3, (uint)Nfs3Procedure.MkDir, NfsConnection.MkDirArguments(Root, "d"));
            Assert.That(refused.Header.AuthStatus, Is.EqualTo(RpcAuthStatus.GssCredentialProblem));
        }
    }

    private static byte[] Echo(NfsConnection client, byte[] text) => client.Gss!.Encode(7, ProbeProgram.ProgramNumber, 2, ProbeProgram.EchoLater, text);
}
