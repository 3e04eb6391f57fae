using System.Net;
using Gateway.Protocol.WsDiscovery;

namespace Gateway.Network.Discovery;

/// <summary>WS-Discovery on one link: Hello, Bye, and the replies to Probe and Resolve.</summary>
/// <remarks>A reply goes to the sender of the request, whatever its ReplyTo says. The budget of replies bounds the queue.</remarks>
internal sealed class WsdResponder : IResponder
{
    public const int Port = 3702;

    /// <summary>Clients send each request several times.</summary>
    private const int RememberedMax = 128;

    // APP_MAX_DELAY of WS-Discovery, and the retransmissions of SOAP-over-UDP, Appendix I.
    private const int FirstDelayMillisecondsMax = 500;
    private const int RepeatMillisecondsMin = 50;
    private const int RepeatMillisecondsMax = 250;
    private const int UpperDelayMilliseconds = 500;
    private const int MulticastCopies = 4;
    private const int UnicastCopies = 2;

    private static readonly TimeSpan HelloIntervalMin = TimeSpan.FromSeconds(5);

    private readonly WsdDevice _device;
    private readonly Random _random;
    private readonly PriorityQueue<Datagram, TimeSpan> _waiting = new();
    private readonly Queue<string> _answered = new();
    private readonly ReplyBudget _budget = new();
    private TimeSpan _helloAt;

    /// <param name="metadata">The URL of the metadata on this link.</param>
    public WsdResponder(WsdDevice device, Link link, string metadata, Random random, TimeSpan now)
    {
        (_device, Link, Metadata, _random) = (device, link, metadata, random);
        SayHello(now);
    }

    public Link Link { private get; set; }

    public string Metadata { get; }

    public TimeSpan Due => _waiting.TryPeek(out _, out var due) ? due : TimeSpan.MaxValue;

    public void Receive(ReadOnlySpan<byte> bytes, IPEndPoint sender, TimeSpan now)
    {
        if (!Link.IsNeighbour(sender.Address) || WsdRequest.Read(bytes) is not { } request) return;
        if (request.Action != WsdAction.Probe && request.Device != _device.Computer.Id) return;
        if (_answered.Contains(request.MessageId) || !_budget.TryTake(now)) return;

        if (_answered.Count == RememberedMax) _answered.Dequeue();
        _answered.Enqueue(request.MessageId);
        if (request.Action != WsdAction.Bye)
        {
            var match = new Datagram(_device.Computer.Match(_device.NextStamp(), request, Metadata), sender);
            Repeat(match, UnicastCopies, request.Action == WsdAction.Probe ? now + FirstDelay() : now);
        }
        else if (_helloAt <= now)
        {
            // The gateway that had the name before says goodbye late, and clients would forget us.
            SayHello(now - _helloAt > HelloIntervalMin ? now : _helloAt + HelloIntervalMin);
        }
    }

    public IReadOnlyList<Datagram> TakeDue(TimeSpan now)
    {
        List<Datagram> due = [];
        while (Due <= now) due.Add(_waiting.Dequeue());
        return due;
    }

    // The copies have no delay, because the process may be about to end.
    public IReadOnlyList<Datagram> Leave() => [.. Enumerable.Repeat(new Datagram(_device.Computer.Bye(_device.NextStamp())), 2)];

    private TimeSpan FirstDelay() => TimeSpan.FromMilliseconds(_random.Next(FirstDelayMillisecondsMax));

    private void SayHello(TimeSpan earliest)
    {
        _helloAt = earliest + FirstDelay();
        Repeat(new Datagram(_device.Computer.Hello(_device.NextStamp(), Metadata)), MulticastCopies, _helloAt);
    }

    private void Repeat(Datagram datagram, int copies, TimeSpan at)
    {
        for (var pause = _random.Next(RepeatMillisecondsMin, RepeatMillisecondsMax); copies > 0; copies--, pause *= 2)
        {
            _waiting.Enqueue(datagram, at);
            at += TimeSpan.FromMilliseconds(Math.Min(pause, UpperDelayMilliseconds));
        }
    }
}
