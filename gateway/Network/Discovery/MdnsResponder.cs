using System.Net;
using Gateway.Protocol.Dns;

namespace Gateway.Network.Discovery;

internal enum ClaimState
{
    Probing,
    Claimed,

    /// <summary>Another device has the name.</summary>
    Lost,
}

/// <summary>Claims the names of an offer on one link, announces them and defends them (RFC 6762 §8 and §9, ADR 44).</summary>
internal sealed class MdnsResponder : IResponder
{
    private const int Probes = 3;
    private const int Announcements = 3;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(5);

    private readonly Random _random;
    private readonly List<Datagram> _ready = [];
    private Offer _offer;
    private Link _link;
    private Zone _zone;
    private MdnsAnswers _answers;

    /// <summary>The records that caches may have.</summary>
    private List<DnsRecord> _announced = [];

    /// <summary>The probes and then the announcements that were sent, and the time of the next.</summary>
    private (int Count, TimeSpan Next) _steps;

    /// <summary>Null unless another program on this machine has the host name: when to ask it, or to give up waiting for it.</summary>
    private (TimeSpan Next, bool IsAsked)? _neighbour;

    public MdnsResponder(Offer offer, Link link, Random random, TimeSpan now)
    {
        (_offer, _link, _random, _zone) = (offer, link, random, new Zone(offer, link.Announced));
        _answers = new MdnsAnswers(_zone, random);
        Probe(now);
    }

    public ClaimState State { get; private set; }

    /// <summary>Whether another program on this machine, such as Avahi, answers for the addresses of the name.</summary>
    public bool LeavesAddresses => _neighbour is not null;

    public TimeSpan Due => _ready.Count > 0 ? TimeSpan.Zero : new[] { _steps.Next, _answers.Due, _neighbour?.Next ?? _steps.Next }.Min();

    /// <summary>Withdraws the records that have changed, and claims the new ones.</summary>
    public void Follow(Offer offer, Link link, TimeSpan now)
    {
        if (offer.Name != _offer.Name) _neighbour = null;
        (_offer, _link) = (offer, link);
        var zone = new Zone(offer, LeavesAddresses ? [] : link.Announced);
        if (zone.Records.SequenceEqual(_zone.Records)) return;

        _ready.AddRange(MdnsPackets.Goodbyes(_announced.Except(zone.Records)));
        Replace(zone);
        Probe(now);
    }

    public void Receive(ReadOnlySpan<byte> bytes, IPEndPoint sender, TimeSpan now)
    {
        if (!_link.IsNeighbour(sender.Address) || DnsMessage.Read(bytes) is not { } message) return;

        // The kernel delivers our own packets too, so that other programs on this machine get them.
        var (isThisMachine, isOurs) = (_link.IsThisMachine(sender.Address), _zone.HasMark(message));
        if (isThisMachine && isOurs && (message.IsResponse || message.Authorities.Count > 0)) return;
        if (message.IsResponse && sender.Port != MdnsAnswers.Port) return;
        if (isThisMachine) NoteNeighbour(message, now);

        if (message.IsResponse) Compare(message, isOurs, now);
        else if (State == ClaimState.Claimed) _ready.AddRange(_answers.Ask(message, sender, isThisMachine, now));
        else if (State == ClaimState.Probing && LosesTie(message)) Probe(now + Second);
    }

    public IReadOnlyList<Datagram> TakeDue(TimeSpan now)
    {
        if (_neighbour is { } neighbour && neighbour.Next <= now) CheckNeighbour(neighbour.IsAsked, now);
        if (_steps.Next <= now) Step(now);

        List<Datagram> due = [.. _ready, .. _answers.TakeDue(now)];
        _ready.Clear();
        return due;
    }

    public IReadOnlyList<Datagram> Leave() => [.. _ready, .. MdnsPackets.Goodbyes(_announced)];

    private void Replace(Zone zone) =>
        (_zone, _answers, _announced) = (zone, new MdnsAnswers(zone, _random), [.. _announced.Intersect(zone.Records)]);

    // Attempts begin at least 750 ms apart, and so stay below 15 in ten seconds (RFC 6762 §8.1).
    private void Probe(TimeSpan earliest)
    {
        State = ClaimState.Probing;
        _answers = new MdnsAnswers(_zone, _random);
        _steps = (0, earliest + ProbeInterval * _random.NextDouble());
    }

    private void Step(TimeSpan now)
    {
        var count = _steps.Count + 1;
        if (count <= Probes)
        {
            (State, _steps) = (ClaimState.Probing, (count, now + ProbeInterval));
            _ready.AddRange(MdnsPackets.Probes(_zone));
            return;
        }

        (State, _announced) = (ClaimState.Claimed, [.. _zone.Records]);
        _steps = (count, count < Probes + Announcements ? now + Second * (1 << (count - Probes - 1)) : TimeSpan.MaxValue);
        _answers.Announce(_zone.Records, now);
    }

    private void Compare(DnsMessage response, bool isOurs, TimeSpan now)
    {
        var hasConflict = response.Records.Any(Conflicts);
        if (State == ClaimState.Claimed && hasConflict)
        {
            Probe(now);
        }
        else if (State == ClaimState.Claimed)
        {
            // The goodbye of the gateway that had the name before would remove our records too (RFC 6762 §6.6).
            var fading = _zone.Records.Where(own => response.Records.Any(other => other.Equals(own) && other.Seconds < own.Seconds / 2));
            _answers.Announce(fading, now);
        }
        else if (hasConflict && _steps.Count > 0)
        {
            // Another gateway of this cluster is about to give the name up.
            Probe(now + (isOurs ? Second : TryAgainAfter));
            if (!isOurs) State = ClaimState.Lost;
        }
    }

    // An address of this machine is no conflict. Routers that repeat multicast DNS bring it from another of our links.
    private bool Conflicts(DnsRecord other) =>
        other.Seconds > 0 && other.Type != DnsType.Nsec
        && _zone.OwnedAt(other.Name) is [_, ..] owned && !owned.Contains(other)
        && (State != ClaimState.Claimed || owned.Exists(other.IsOfSet))
        && !(other.Address is { } address && _link.IsThisMachine(address));

    private bool LosesTie(DnsMessage probe) => probe.Authorities.GroupBy(record => record.Name).Any(
        theirs => _zone.OwnedAt(theirs.Key) is [_, ..] ours && DnsRecord.CompareProposals(ours, theirs) < 0);

    // Avahi would rename the machine if we defended its host name. Its addresses lead here too, so it may keep them.
    private void NoteNeighbour(DnsMessage message, TimeSpan now)
    {
        var addresses = (message.IsResponse ? message.Records : message.Authorities)
            .Where(record => record.Address is not null && record.Name.Equals(_zone.Host)).ToList();
        if (addresses.Count == 0) return;

        if (message.IsResponse && addresses.TrueForAll(record => record.Seconds == 0))
        {
            if (_neighbour is { IsAsked: false }) _neighbour = (now + Second, false);
            return;
        }

        if (!LeavesAddresses) Replace(new Zone(_offer, []));
        _neighbour = (now + TryAgainAfter, false);
    }

    // It may have ended without a goodbye.
    private void CheckNeighbour(bool wasAsked, TimeSpan now)
    {
        _neighbour = wasAsked ? null : (now + ReplyMax, true);
        if (wasAsked) Follow(_offer, _link, now);
        else _ready.Add(new Datagram(new DnsMessage { Questions = [new DnsQuestion(_zone.Host, DnsType.Any)] }.ToBytes()));
    }
}
