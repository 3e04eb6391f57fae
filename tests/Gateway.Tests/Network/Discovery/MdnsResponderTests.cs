using System.Net;
using Gateway.Network.Discovery;
using Gateway.Protocol.Dns;

namespace Gateway.Tests.Network.Discovery;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class MdnsResponderTests
{
    private const string Own = "10.0.0.5";
    private const string Other = "10.0.0.9";

    private static readonly DnsName Host = DnsName.Of("nas", "local");
    private static readonly DnsName Smb = DnsName.Of("_smb", "_tcp", "local");
    private static readonly Zone Zone = new(PlayedLink.Offer, [IPAddress.Parse(Own)]);

    private readonly PlayedLink _link = new();
    private readonly MdnsResponder _responder = new(PlayedLink.Offer, PlayedLink.At(Own), new Random(1), TimeSpan.Zero);

    [Test]
    public void Three_probes_come_before_three_announcements_and_then_it_is_silent()
    {
        var sent = _link.Run(_responder, 3600);
        var messages = sent.ConvertAll(one => DnsMessage.Read(one.Datagram.Bytes)!);
        Assert.That(sent.Select(one => (one.At - sent[0].At).TotalMilliseconds), Is.EqualTo([0.0, 250, 500, 750, 1750, 3750]));
        Assert.That(messages.Select(message => message.IsResponse), Is.EqualTo([false, false, false, true, true, true]));
        Assert.That(messages[0].Authorities, Is.EquivalentTo(Zone.Records.Where(record => record.IsUnique)));
        Assert.That(messages[^1].Answers, Is.EquivalentTo(Zone.Records));
    }

    [Test]
    public void Nothing_is_answered_or_withdrawn_before_the_name_is_claimed()
    {
        Run(0.3);
        Hear(Query(Host, DnsType.A));
        Assert.That(Run(0.3).Where(message => message.IsResponse), Is.Empty);
        Assert.That(_responder.Leave(), Is.Empty);
    }

    [Test]
    public void A_browser_gets_all_that_it_needs_to_connect()
    {
        Run(10);
        Hear(Query(Smb, DnsType.Ptr));
        Assert.That(Run(0.019), Is.Empty);
        Assert.That(Run(0.11).Single().Records.Except([Zone.Mark]).Select(record => record.Type), Is.EquivalentTo([DnsType.Ptr, DnsType.Srv, DnsType.Txt, DnsType.A, DnsType.Nsec]));
    }

    [Test]
    public void A_missing_type_is_denied_and_a_foreign_name_is_not()
    {
        Run(10);
        Hear(Query(Host, DnsType.Aaaa));
        Hear(Query(DnsName.Of("printer", "local"), DnsType.A));
        Assert.That(Run(1).Single().Answers, Is.EqualTo([DnsRecord.OfOnlyTypes(Host, [DnsType.A])]));
    }

    [TestCase(60u, 0)]
    [TestCase(59u, 1)]
    public void A_known_answer_is_sent_only_after_half_of_its_life(uint seconds, int replies)
    {
        Run(10);
        Hear(Query(Host, DnsType.A) with { Answers = [A(Own) with { Seconds = seconds }] });
        Assert.That(Run(1), Has.Count.EqualTo(replies));
    }

    [Test]
    public void Known_answers_may_follow_in_another_packet()
    {
        Run(10);
        Hear(Query(Host, DnsType.A) with { IsTruncated = true });
        Run(0.3);
        Hear(new DnsMessage { Answers = [A(Own)] });
        Assert.That(Run(1), Is.Empty);
    }

    [TestCase(5353, false, 5)]
    [TestCase(5353, true, 4 * ReplyBudget.RepliesPerSecondMax)]
    [TestCase(40000, false, 4 * ReplyBudget.RepliesPerSecondMax)]
    public void Many_questions_get_few_replies(int port, bool wantsUnicast, int replies)
    {
        Run(10);
        var sent = 0;
        for (var asked = 0; asked < 400; asked++)
        {
            Hear(new DnsMessage { Questions = [new(Host, DnsType.A, wantsUnicast)] }, port: port);
            sent += Run(0.01).Count;
        }

        Assert.That(sent, Is.EqualTo(replies));
    }

    [Test]
    public void An_ordinary_resolver_gets_an_ordinary_reply()
    {
        Run(10);
        Hear(Query(Host, DnsType.A) with { Id = 7 }, port: 40000);
        var datagram = _link.Run(_responder, 1).Single().Datagram;
        var reply = DnsMessage.Read(datagram.Bytes)!;
        Assert.That((datagram.To!.ToString(), reply.Id, reply.Questions.Count), Is.EqualTo(($"{Other}:40000", (ushort)7, 1)));
        Assert.That(reply.Records.Select(record => (record, record.Seconds, record.IsUnique)), Is.EqualTo([(A(Own), 10u, false)]));
    }

    [Test]
    public void A_sender_beyond_the_link_gets_nothing_and_takes_nothing([Values(5353, 40000)] int port)
    {
        Run(10);
        Hear(Query(Host, DnsType.A), "10.0.1.9", port);
        Hear(Response(A("10.0.1.9")), "10.0.1.9", port);
        Assert.That(Run(5), Is.Empty);
    }

    [Test]
    public void A_name_in_use_is_lost_and_tried_again_after_a_minute()
    {
        Run(0.3);
        Hear(Response(A(Other)));
        Assert.That(Run(59), Is.Empty);
        Assert.That(_responder.State, Is.EqualTo(ClaimState.Lost));
        Run(3);
        Assert.That(_responder.State, Is.EqualTo(ClaimState.Claimed));
    }

    [Test]
    public void A_conflict_after_the_claim_only_begins_new_probes()
    {
        Run(10);
        Hear(Response(A(Other)));
        Hear(Response(A(Other)));
        Assert.That(Run(2).Count(message => !message.IsResponse), Is.EqualTo(3));
        Assert.That(_responder.State, Is.EqualTo(ClaimState.Claimed));
    }

    [TestCase("10.0.0.4", false)]
    [TestCase("10.0.0.6", true)]
    public void Of_two_that_probe_at_once_the_lower_address_waits(string rival, bool waits)
    {
        Run(0.3);
        Hear(Probe(rival), rival);
        Run(0.9);
        Assert.That(_responder.State, Is.EqualTo(waits ? ClaimState.Probing : ClaimState.Claimed));
    }

    [Test]
    public void The_name_is_defended_at_once()
    {
        Run(10);
        Hear(Probe(Other));
        Assert.That(Run(0).Single().Answers, Is.EqualTo([A(Own)]));
    }

    [Test]
    public void A_gateway_of_the_same_cluster_delays_the_claim_but_does_not_take_the_name()
    {
        Run(0.3);
        Hear(Response(A(Other)) with { Additionals = [Zone.Mark] });
        Run(1);
        Assert.That(_responder.State, Is.EqualTo(ClaimState.Probing));
        Run(1.1);
        Assert.That(_responder.State, Is.EqualTo(ClaimState.Claimed));
    }

    [Test]
    public void The_late_goodbye_of_a_predecessor_is_corrected()
    {
        Run(10);
        foreach (var goodbye in MdnsPackets.Goodbyes(new Zone(PlayedLink.Offer, [IPAddress.Parse(Other)]).Records)) Hear(DnsMessage.Read(goodbye.Bytes)!);
        Assert.That(Run(0).Single().Answers, Is.EquivalentTo(Zone.Records.Except([A(Own)])));
    }

    [Test]
    public void Its_own_packets_change_nothing()
    {
        var sent = Run(10);
        _responder.Follow(PlayedLink.Offer, PlayedLink.At(Own, "10.0.0.6"), _link.Now);
        Run(0.3);
        foreach (var echo in sent) Hear(echo, Own);
        Run(0.8);
        Assert.That((_responder.State, _responder.LeavesAddresses), Is.EqualTo((ClaimState.Claimed, false)));
    }

    [Test]
    public void Another_program_of_this_machine_keeps_the_host_name_while_it_runs()
    {
        Run(10);
        Hear(Probe(Own), Own);
        Hear(Query(Host, DnsType.Any));
        Assert.That(Run(5), Is.Empty);
        Hear(Query(Smb, DnsType.Ptr));
        Assert.That(Run(1).Single().Records.Select(record => record.Name), Does.Contain(Smb).And.Not.Contain(Host));

        Assert.That(Run(55).Single().Questions.Single().Name, Is.EqualTo(Host));
        Hear(Response(A(Own)), Own);
        Assert.That(Run(60).Concat(Run(3)).SelectMany(message => message.Records), Is.Empty);
        Assert.That(Run(10)[^1].Answers, Does.Contain(A(Own)));
    }

    [Test]
    public void What_is_no_longer_true_gets_a_goodbye()
    {
        Run(10);
        _responder.Follow(PlayedLink.Offer, PlayedLink.At("10.0.0.6"), _link.Now);
        var sent = Run(10);
        Assert.That(sent[0].Answers.Select(record => (record, record.Seconds, record.IsUnique)), Is.EqualTo([(A(Own), 0u, false)]));
        Assert.That(_responder.Leave().SelectMany(goodbye => DnsMessage.Read(goodbye.Bytes)!.Answers), Is.EquivalentTo(sent[^1].Answers).And.All.Property("Seconds").Zero);
    }

    [Test]
    public void The_largest_offer_needs_no_fragments()
    {
        string[] names = [.. Enumerable.Range(0, 100).Select(number => $"/{number}{new string('é', number * 2)}").Reverse()];
        var offer = PlayedLink.Offer with { Exports = names, BackupShares = names };
        _responder.Follow(offer, PlayedLink.At(Own), _link.Now);
        var sent = _link.Run(_responder, 10).ConvertAll(one => one.Datagram.Bytes);
        var messages = sent.ConvertAll(bytes => DnsMessage.Read(bytes)!);
        Assert.That(sent.Max(bytes => bytes.Length), Is.AtMost(MdnsPackets.BytesMax));
        Assert.That(messages.TrueForAll(Zone.HasMark));
        Assert.That(messages.SelectMany(message => message.Answers).Distinct().Count(record => record.Type == DnsType.Srv), Is.EqualTo(3 + Zone.ExportsMax));
    }

    private static DnsRecord A(string address) => DnsRecord.OfAddress(Host, IPAddress.Parse(address)) with { Seconds = 120 };

    private static DnsMessage Query(DnsName name, DnsType type) => new() { Questions = [new(name, type)] };

    private static DnsMessage Probe(string address) => Query(Host, DnsType.Any) with { Authorities = [A(address)] };

    private static DnsMessage Response(DnsRecord record) => new() { IsResponse = true, Answers = [record] };

    private void Hear(DnsMessage message, string from = Other, int port = 5353) =>
        _responder.Receive(message.ToBytes(), new IPEndPoint(IPAddress.Parse(from), port), _link.Now);

    private List<DnsMessage> Run(double seconds) => _link.Run(_responder, seconds).ConvertAll(one => DnsMessage.Read(one.Datagram.Bytes)!);
}
