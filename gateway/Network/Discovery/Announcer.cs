using System.Net.NetworkInformation;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>Announces an offer on all links, by multicast DNS and WS-Discovery (ADR 44). No failure of it reaches the gateway.</summary>
/// <remarks>Any thread. One loop runs all responders.</remarks>
internal sealed class Announcer : IAsyncDisposable
{
    /// <summary>More wait in the buffers of the sockets, until the kernel drops them.</summary>
    private const int ArrivalsMax = 64;

    private static readonly TimeSpan ListLinksEvery = TimeSpan.FromSeconds(5);

    /// <summary>Null only wakes the loop. If there is no room for it, the loop is awake.</summary>
    private readonly Channel<Arrival?> _inbox = Channel.CreateBounded<Arrival?>(ArrivalsMax);

    private readonly MdnsPresence _mdns;
    private readonly ExplorerPresence _explorer;
    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Task _running;
    private volatile Offer? _wanted;
    private volatile bool _isStopping;
    private Offer? _offer;
    private IReadOnlyList<Link> _links = [];
    private TimeSpan _listAt = TimeSpan.MaxValue;
    private string? _problem;

    public Announcer(TimeProvider time, ILoggerFactory loggers)
    {
        (_time, _began, _logger) = (time, time.GetTimestamp(), loggers.CreateLogger<Announcer>());
        _mdns = new MdnsPresence(_inbox.Writer, _logger);
        _explorer = new ExplorerPresence(_inbox.Writer, time, loggers);
        _timer = time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _running = RunAsync();
    }

    /// <inheritdoc cref="MdnsPresence.LostName"/>
    public string? LostName => _mdns.LostName;

    private TimeSpan Now => _time.GetElapsedTime(_began);

    /// <param name="offer">Null withdraws everything, and closes all ports.</param>
    public void Follow(Offer? offer)
    {
        if (offer?.IsSameAs(_wanted) ?? _wanted is null) return;

        _wanted = offer;
        Wake();
    }

    /// <summary>Says goodbye.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        Wake();
        await _running;
        await _timer.DisposeAsync();
    }

    private void Wake() => _inbox.Writer.TryWrite(null);

    private async Task RunAsync()
    {
        while (!_isStopping)
        {
            var arrival = await _inbox.Reader.ReadAsync();
            try
            {
                arrival?.Responder.Receive(arrival.Bytes, arrival.Sender, Now);
                await AdvanceAsync();
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                if (_problem != error.Message) Report(error);
                _problem = error.Message;
            }

            var due = new[] { _listAt, _mdns.Ports.Due, _explorer.Ports.Due }.Min();
            _timer.Change(due == TimeSpan.MaxValue ? Timeout.InfiniteTimeSpan : WaitFor(due), Timeout.InfiniteTimeSpan);
        }

        await WithdrawAsync();
    }

    private TimeSpan WaitFor(TimeSpan due) => TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling((due - Now).TotalMilliseconds)));

    private void Report(Exception error)
    {
        var isExpected = error is IOException or NetworkInformationException or StartException;
        Log.CannotAnnounce(_logger, error.Message, isExpected ? null : error);
    }

    private async Task AdvanceAsync()
    {
        _mdns.Ports.SendDue(Now);
        _explorer.Ports.SendDue(Now);
        var wanted = _wanted;
        var hasNewLinks = !ReferenceEquals(wanted, _offer) || Now >= _listAt;
        (_offer, _listAt) = (wanted, wanted is null ? TimeSpan.MaxValue : hasNewLinks ? Now + ListLinksEvery : _listAt);
        if (wanted is null)
        {
            await WithdrawAsync();
            return;
        }

        if (hasNewLinks)
        {
            await _explorer.WithdrawOtherThanAsync(wanted);
            _links = Link.List(wanted);
            await _mdns.FollowAsync(wanted, _links, Now);
        }

        if (_mdns.NoteClaims(wanted.Name) || hasNewLinks) await ShowInExplorerAsync(wanted);
    }

    // WS-Discovery knows no conflicts, so it waits until multicast DNS has tried the name.
    private Task ShowInExplorerAsync(Offer offer) =>
        _mdns.Allows(offer.Name) ? _explorer.ShowAsync(offer, _links, Now) : _explorer.WithdrawAsync();

    private async Task WithdrawAsync()
    {
        await _mdns.WithdrawAsync();
        await _explorer.WithdrawAsync();
    }
}
