using System.IO.Pipelines;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Tests.Owner;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Links;

/// <summary>A node closes a link right after a reply, as a copy does that has retired.</summary>
public sealed class NodeConnectionTests
{
    private static readonly JournalRequestFrame Retire = new(new RetireRequest { Header = new RequestHeader(Guid.Empty, 1, 1, 2, 42, 0) });

    private readonly ManualTime _time = new();

    [Test]
    public async Task The_node_sends_the_replies_that_wait()
    {
        var (replies, running) = await CloseWithUnsentRepliesAsync();
        var reader = new FrameReader(replies.Reader.AsStream(), FrameLimits.HeadBytesMax);
        foreach (var id in (ulong[])[1, 2])
        {
            var reading = reader.ReadHeadAsync(default).AsTask();
            if (await Task.WhenAny(reading, running) == running) await replies.Writer.CompleteAsync();
            Assert.That(await reading, "the link has ended without the reply");
            Assert.That(reader.Header.RequestId, Is.EqualTo(id));
        }

        await running;
    }

    [Test]
    public async Task A_peer_that_reads_nothing_does_not_keep_the_link_open()
    {
        var (_, running) = await CloseWithUnsentRepliesAsync();
        while (await Task.WhenAny(running, Task.Delay(5)) != running) _time.Advance(NodeConnection.LastRepliesWait);
        Assert.That(running.IsCompletedSuccessfully);
    }

    [Test]
    public async Task The_owner_takes_the_replies_that_came_before_the_end()
    {
        var (requests, replies) = (new FramePipe(1 << 20), new FramePipe(1 << 20) { HeadBytesMax = FrameLimits.HeadBytesMax });
        var options = new NodeLinkOptions { Node = "a", Volume = Guid.Empty, Connector = null!, Trust = null! };
        var session = new NodeLinkSession(options, new PipeTransport(replies, requests), Hello.CurrentVersion, _time);
        var node = new PipeTransport(requests, replies);
        var answer = session.RequestAsync<NodeConditionRequest, NodeCondition>(FrameKind.Condition, new(Guid.Empty), 0, default).AsTask();
        Assert.That(await node.Input.ReadHeadAsync(default));
        node.Output.Reply(FrameKind.Condition, node.Input.Header.RequestId, new NodeCondition { Outcome = NodeOutcome.Ok, AvailableBytes = 7 });
        await node.DisposeAsync();

        Assert.That(() => session.RunAsync(_ => { }, default), Throws.Exception);
        session.AbandonAll();
        Assert.That((await answer).Reply.AvailableBytes, Is.EqualTo(7));
    }

    // The first reply fills the way to the peer, so the second is still in the outbox.
    private async Task<(Pipe Replies, Task Running)> CloseWithUnsentRepliesAsync()
    {
        var requests = new FramePipe(1 << 20);
        var replies = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        using var closed = new CancellationTokenSource();
        var node = new FakeNode("a");
        var running = RunAsync(node, new Transport(requests, new FrameOutbox(replies.Writer.AsStream(), 1 << 20)), closed.Token);
        requests.TryPost(FrameKind.Journal, 1, Retire);
        requests.TryPost(FrameKind.Journal, 2, Retire);
        await TestCluster.UntilAsync(() => node.JournalRequests.Count == 2, "both requests are read");
        await closed.CancelAsync();
        return (replies, running);
    }

    private async Task RunAsync(FakeNode node, Transport link, CancellationToken closed)
    {
        var pulls = new SlicePulls((_, _) => throw new IOException("no other node"), node.WriteSliceAsync, _time);
        await using var connection = new NodeConnection(node, link, TicketKey.Create(), pulls, _time);
        await connection.RunAsync(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed record Transport(IFrameInput Input, IFrameOutput Output) : IFrameTransport
    {
        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
