using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Checksums;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Tests.Links.Tls;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Links;

/// <summary>Node c pulls a slice from node b, over TLS.</summary>
public sealed class SlicePullsTests
{
    private static readonly Guid Volume = new("00112233-4455-6677-8899-aabbccddeeff");
    private static readonly byte[] Content = [.. Enumerable.Range(0, 100_000).Select(at => (byte)(at % 251))];
    private static readonly SliceRef Slice = new(new SliceId(3, 1), Content.Length, Crc32C.Compute(Content));

    private TestCertificates _certificates = null!;
    private NodeListener _sourcePort = null!;
    private FakeNode _source = null!;
    private FakeNode _target = null!;
    private TicketKey _key = null!;

    private PullSliceRequest Pull => new(new(Volume, 3, Slice, false), new("b", "127.0.0.1", _sourcePort.Port), Slice.Id, _key.Issue(Volume, Slice));

    [SetUp]
    public async Task SetUp()
    {
        (_certificates, _source, _target) = (new TestCertificates(), new FakeNode("b"), new FakeNode("c"));
        _source.Slices[Slice.Id] = [.. Content];
        _sourcePort = await NodeListener.StartAsync(_source, new LinkTrust(_certificates.Open(LinkRole.Node, "b")));
        await using var link = await ConnectAsync(_sourcePort, "b", LinkRole.Gateway, Hello.CurrentVersion);
        _key = (await link.AskAsync<TicketKeyRequest, TicketKey>(FrameKind.TicketKey, default, default)).Reply;
    }

    [TearDown]
    public async Task TearDown()
    {
        await _sourcePort.DisposeAsync();
        await _certificates.DisposeAsync();
    }

    [Test]
    public async Task The_slice_is_stored_under_the_id_that_the_owner_names()
    {
        var stored = Slice with { Id = new SliceId(3, 77) };
        Assert.That(await AskAsync(Pull with { Target = Pull.Target with { Slice = stored } }), Is.EqualTo(new PullSliceReply(NodeOutcome.Ok)));
        Assert.That(_target.Slices[stored.Id], Is.EqualTo(Content));
    }

    [Test]
    public async Task A_former_owner_is_fenced()
    {
        _target.PromisedEpoch = 4;
        Assert.That((await AskAsync(Pull)).Written, Is.EqualTo(NodeOutcome.Fenced));
    }

    [Test]
    public async Task A_wrong_or_missing_copy_is_not_passed_on()
    {
        _source.Slices[Slice.Id][^1] ^= 1;
        AssertNotStored(await AskAsync(Pull), NodeOutcome.Damaged, "wrong bytes");
        _source.Slices.Clear();
        AssertNotStored(await AskAsync(Pull), NodeOutcome.Absent, "no intact copy");
    }

    [Test]
    public async Task A_ticket_opens_one_slice_of_one_volume_on_one_node()
    {
        foreach (var ticket in (UInt128[])[0, _key.Issue(Guid.Empty, Slice), _key.Issue(Volume, Slice with { Id = Slice.Id.Next() }), TicketKey.Create().Issue(Volume, Slice)])
            AssertNotStored(await AskAsync(Pull with { Ticket = ticket }), NodeOutcome.Failed, "was lost");
        Assert.That(_source.ReadsBegun, Is.Zero);
    }

    [Test]
    public async Task Another_node_at_the_address_is_not_asked() =>
        AssertNotStored(await AskAsync(Pull with { Source = Pull.Source with { Node = "a" } }), NodeOutcome.Failed, "not for a");

    [Test]
    public async Task A_source_that_hangs_is_given_up()
    {
        _source.ReadGate = new TaskCompletionSource().Task;
        AssertNotStored(await AskAsync(Pull), NodeOutcome.Failed, "timed out|was lost");
    }

    [Test]
    public async Task A_source_that_stops_within_the_payload_is_given_up()
    {
        var (reply, replies) = (new MemoryStream(), new Pipe());
        IFrameOutput outbox = new FrameOutbox(reply, 1 << 20);
        outbox.Reply(FrameKind.FetchSlice, 1, new ReadSliceReply(NodeOutcome.Ok, default), new LentPayload(Content, null));
        await outbox.FlushAsync(default);
        await replies.Writer.WriteAsync(reply.ToArray().AsMemory(0, 1000));

        await using var transport = new StreamTransport(replies.Reader.AsStream(), Stream.Null, 1 << 20);
        var options = OptionsOf(_sourcePort, "b", LinkRole.Node) with { RequestTimeout = TimeSpan.FromMilliseconds(200) };
        var session = new NodeLinkSession(options, transport, Hello.CurrentVersion, TimeProvider.System);
        var answer = session.RequestAsync<FetchSliceRequest, ReadSliceReply>(FrameKind.FetchSlice, Pull.Fetch, Slice.Length, default);
        Assert.That(() => session.RunAsync(_ => { }, default).WaitAsync(TimeSpan.FromSeconds(30)), Throws.InstanceOf<OperationCanceledException>());
        Assert.That((await answer).Answered, Is.False);
    }

    [Test]
    public async Task A_node_with_the_certificate_of_an_earlier_version_says_so()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = LinkRequest.OfHolder(new LinkIdentity(TestCertificates.Cluster, LinkRole.Node, "c"), new PublicKey(key));
        request.CertificateExtensions[^1] = new X509EnhancedKeyUsageExtension([LinkUsage.Server], true);
        using var old = _certificates.Authority.Sign(request, TestCertificates.Now, TimeSpan.FromDays(1));
        var files = _certificates.Issue(LinkRole.Node, "c");
        await File.WriteAllTextAsync(files.Certificate, old.ExportCertificatePem());
        await File.WriteAllTextAsync(files.Key, key.ExportPkcs8PrivateKeyPem());

        AssertNotStored(await AskAsync(Pull, files), NodeOutcome.Failed, "lacks the usage of a TLS client");
    }

    [Test]
    public async Task A_node_may_ask_for_nothing_but_a_fetch()
    {
        await AssertRefusedAsync<TicketKeyRequest, TicketKey>(FrameKind.TicketKey, default);
        await AssertRefusedAsync<ReadSliceRequest, ReadSliceReply>(FrameKind.ReadSlice, new(Volume, Slice, 0, Slice.Length, false, false));
        await AssertRefusedAsync<DiscardSlicesRequest, DiscardSlicesReply>(FrameKind.DiscardSlices, new(Volume, 3, new[] { Slice.Id }));
        await AssertRefusedAsync<PullSliceRequest, PullSliceReply>(FrameKind.PullSlice, Pull);
        await AssertRefusedAsync<JournalRequestFrame, JournalReplyFrame>(FrameKind.Journal, new(new FetchRequest { Header = default, FromIndex = 1, ToIndex = 2, BytesMax = 1000 }));
        Assert.That(() => ConnectAsync(_sourcePort, "b", LinkRole.Node, LinkHandshake.SurveyVersion), Throws.InstanceOf<IOException>());
        Assert.That((_source.ReadsBegun, _source.JournalRequests.Count, _source.Slices.Count), Is.EqualTo((0, 0, 1)));
    }

    private async Task AssertRefusedAsync<TRequest, TReply>(FrameKind kind, TRequest request)
        where TRequest : IWireMessage<TRequest>
        where TReply : IWireMessage<TReply>
    {
        await using var link = await ConnectAsync(_sourcePort, "b", LinkRole.Node, LinkHandshake.FetchVersion);
        Assert.That(() => link.AskAsync<TRequest, TReply>(kind, request, default, Slice.Length), Throws.InstanceOf<IOException>(), $"{kind}");
    }

    private void AssertNotStored(PullSliceReply reply, NodeOutcome outcome, string problem)
    {
        Assert.That(reply.Problem, Does.Match(problem));
        Assert.That((reply.Outcome, _target.Slices.Count), Is.EqualTo((outcome, 0)));
    }

    private async Task<PullSliceReply> AskAsync(PullSliceRequest request, LinkFiles? files = null)
    {
        var trust = new LinkTrust(_certificates.Open(files ?? _certificates.Issue(LinkRole.Node, "c"), LinkRole.Node));
        await using var port = await NodeListener.StartAsync(_target, trust);
        await using var link = await ConnectAsync(port, "c", LinkRole.Gateway, Hello.CurrentVersion);
        return (await link.AskAsync<PullSliceRequest, PullSliceReply>(FrameKind.PullSlice, request, default)).Reply;
    }

    private Task<SingleLink> ConnectAsync(NodeListener port, string node, LinkRole role, uint version) =>
        SingleLink.ConnectAsync(version, OptionsOf(port, node, role), TimeProvider.System, default);

    private NodeLinkOptions OptionsOf(NodeListener port, string node, LinkRole role) =>
        new() { Node = node, Volume = Volume, Connector = port.Connector, Trust = new LinkTrust(_certificates.Open(role, "peer")) };
}
