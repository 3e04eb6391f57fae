using Gateway.Nfs.Rpc;

namespace Gateway.Tests.Nfs.Rpc;

internal sealed class LongCallsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Calls_start_as_the_socket_takes_their_replies()
    {
        const int replyBytes = 1 << 20;
        var (unsent, most) = (0L, 0L);
        var gate = new Lock();
        using var started = new SemaphoreSlim(0);
        var calls = new LongCalls(() => Volatile.Read(ref unsent), (_, _) =>
        {
            lock (gate) most = Math.Max(most, Interlocked.Add(ref unsent, replyBytes));
            started.Release();
        });

        for (var i = 0; i < 500; i++) calls.Add(new RpcContext(), new ProbeProgram());
        for (var i = 0; i < 500; i++)
        {
            Assert.That(await started.WaitAsync(Patience), $"call {i} has started");
            Interlocked.Add(ref unsent, -replyBytes);
            calls.StartDue();
        }

        Assert.That(most, Is.LessThan(LongCalls.UnsentBytesMax + LongCalls.ThreadsMax * replyBytes));
    }

    [Test]
    public async Task Calls_that_wait_for_a_disk_hold_up_no_other()
    {
        using var started = new SemaphoreSlim(0);
        var calls = new LongCalls(() => 0, (_, _) => started.Release());
        for (var i = 0; i < 50; i++) calls.Add(new RpcContext(), new ProbeProgram());
        for (var i = 0; i < 50; i++) Assert.That(await started.WaitAsync(Patience));
    }

    [Test]
    public async Task Calls_that_were_not_started_give_their_memory_back_when_the_client_leaves()
    {
        await using var host = await RpcHost.StartAsync(new ProbeProgram());
        using (var client = await host.ConnectAsync())
        {
            var call = RpcSocket.Marked(RpcSocket.Call(1, ProbeProgram.ProgramNumber, 3, ProbeProgram.Fill, RpcSocket.UInt32(1 << 20)));
            await client.SendAsync([.. Enumerable.Repeat(call, 24).SelectMany(bytes => bytes)]);
            await client.ReplyAsync();
        }

        Assert.That(() => (host.Handler.OpenConnections, host.Memory.HeldBytes), Is.EqualTo((0, 0L)).After(30_000, 10));
    }
}
