using Gateway.Replication.Journal;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>
/// Tails the journal of a volume. Asks every node when it last heard an owner, and applies the journal of one of them to this
/// gateway's rows. The gateway continues with these rows when it becomes the owner.
/// </summary>
/// <remarks>
/// Nothing else writes the rows of the site until this object is disposed. Needs memory for one reply of a node at a time, at
/// most 4 MiB. Any thread may read the properties.
/// </remarks>
internal sealed class VolumeTail : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// A standby that has caught up asks at most this often. Following every commit would cost its machine as much as owning the volume.
    /// </summary>
    private static readonly TimeSpan CaughtUpPause = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan EmptyPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);
    private const int WaitMilliseconds = 250;
    private const int SilentWaitMilliseconds = 40;

    /// <summary>One of this many requests to a node asks for an immediate answer, to measure the round-trip time.</summary>
    private const int MeasuredOneIn = 64;

    private readonly VolumeSite _site;
    private readonly VolumeNews _news;
    private readonly Action _heard;
    private readonly StandbyCopy _copy;
    private readonly TailSource _source;
    private readonly NodeAccount?[] _accounts;
    private readonly TimeSpan[] _roundTrips;
    private readonly IReadOnlyList<NodePeer> _nodes;
    private readonly long[] _answeredAt;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _running;
    private volatile Exception? _failure;

    /// <param name="site">Has the links, and the rows to write.</param>
    /// <param name="news">Has the record with the incarnations of the members.</param>
    /// <param name="heard">Called after each reply or timeout. Must not block.</param>
    public VolumeTail(VolumeSite site, VolumeNews news, Action heard)
    {
        (_site, _news, _heard) = (site, news, heard);
        _copy = new StandbyCopy(site, news, site.Loggers.CreateLogger<VolumeTail>());
        _source = new TailSource(site.Time);
        var nodes = _nodes = site.Nodes;
        _accounts = new NodeAccount?[nodes.Count];
        _roundTrips = new TimeSpan[nodes.Count];
        _answeredAt = new long[nodes.Count];
        for (var place = 0; place < nodes.Count; place++) _answeredAt[place] = site.Time.GetTimestamp();
        _running = Task.WhenAll(nodes.Select(FollowAsync));
    }

    /// <summary>One report for each node; null for a node that does not answer, or whose copy is not a member.</summary>
    public IReadOnlyList<NodeAccount?> Accounts
    {
        get
        {
            lock (_gate) return [.. _accounts];
        }
    }

    /// <summary>The failure that has ended the work, because the rows cannot be written; else null.</summary>
    public Exception? Failure => _failure;

    public ulong AppliedIndex => _copy.AppliedIndex;

    /// <summary>Number of entries that a node knows to be committed and that the rows lack.</summary>
    public ulong BehindEntries
    {
        get
        {
            var known = KnownIndex;
            return known - Math.Min(known, AppliedIndex);
        }
    }

    /// <summary>How long the rows have lacked entries; zero when they lack none.</summary>
    public TimeSpan Behind => BehindEntries == 0 ? TimeSpan.Zero : _copy.CatchUp.SinceCaughtUp;

    /// <summary>The rows have all entries, or would have them in time for a hand-over.</summary>
    public bool IsNear => _copy.CatchUp.IsNear(BehindEntries);

    private ulong KnownIndex
    {
        get
        {
            ulong known = 0;
            foreach (var account in Accounts) known = Math.Max(known, account?.CommitHint ?? 0);
            return known;
        }
    }

    /// <summary>How long a member has not answered, although its link may still be open. Zero for other nodes.</summary>
    public TimeSpan SinceAnswer(string node)
    {
        for (var place = 0; place < _nodes.Count; place++)
        {
            if (_nodes[place].Node != node) continue;
            lock (_gate) return _site.Time.GetElapsedTime(_answeredAt[place]);
        }

        return TimeSpan.Zero;
    }

    /// <summary>Stops writing. The rows are complete up to an entry, and may be written by another object.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running;
        _site.AppliedHandover = _copy.Handover;
        _closing.Dispose();
        _copy.Dispose();
    }

    private async Task FollowAsync(NodePeer peer, int place)
    {
        await Task.Yield();
        for (var asked = 0; !_closing.IsCancellationRequested; asked++)
        {
            try
            {
                await FollowOnceAsync(peer, place, asked % MeasuredOneIn == 0);
            }
            catch (OperationCanceledException)
            {
                // Closing; the loop ends.
            }
#pragma warning disable CA1031 // Any failure ends the role, and the rows are opened again.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                // Rows that could not be written are closed, and refuse what the other nodes send. Only the first failure is the cause.
                lock (_gate) _failure ??= failure;
                await _closing.CancelAsync();
                _heard();
            }
        }
    }

    private async Task FollowOnceAsync(NodePeer peer, int place, bool measured)
    {
        var time = _site.Time;
        var request = NextQuestion(peer, place, measured);
        var began = time.GetTimestamp();
        var reply = await AskAsync(peer, place, request, measured);
        if (reply is null)
        {
            await Task.Delay(RetryPause, time, _closing.Token);
            return;
        }

        if (request.FromIndex != TailRequest.NoEntries)
        {
            var taking = _copy.TakeAsync(reply, _closing.Token);
            await Task.WhenAll(taking, KeepAskingAsync(peer, place, taking));
        }

        if (reply.Next == EntryPresence.Damaged) Avoid(place);
        var pause = PauseAfter(reply);
        if (time.GetElapsedTime(began) < pause) await Task.Delay(pause, time, _closing.Token);
    }

    // Loading a checkpoint takes minutes in a large volume. The node must not look silent meanwhile.
    private async Task KeepAskingAsync(NodePeer peer, int place, Task taking)
    {
        while (true)
        {
            await taking.WaitAsync(AnswerTimeout, _site.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (taking.IsCompleted) return;

            await AskAsync(peer, place, NextQuestion(peer, place, measured: true, wantsEntries: false), measured: true);
        }
    }

    private async ValueTask<TailReply?> AskAsync(NodePeer peer, int place, TailRequest request, bool measured)
    {
        var began = _site.Time.GetTimestamp();
        var longest = AnswerTimeout + TimeSpan.FromMilliseconds(request.WaitMilliseconds);
        var reply = await peer.AskWithinAsync(request, longest, _site.Time, _closing.Token) as TailReply;
        Note(peer, place, reply, measured ? _site.Time.GetElapsedTime(began) : null);
        return reply;
    }

    private TimeSpan PauseAfter(TailReply reply)
    {
        if (reply.Entries.IsEmpty) return EmptyPause;
        return _copy.AppliedIndex >= reply.CommitHint ? CaughtUpPause : TimeSpan.Zero;
    }

    private TailRequest NextQuestion(NodePeer peer, int place, bool measured, bool wantsEntries = true)
    {
        NodeAccount? account;
        bool isSource;
        lock (_gate) (account, isSource) = (_accounts[place], _source.Current == place);

        return new TailRequest
        {
            Header = TailReading.HeaderFor(_news.Record, peer, _site.Time),
            FromIndex = isSource && wantsEntries ? _copy.AppliedIndex + 1 : TailRequest.NoEntries,
            BytesMax = TailRequest.BytesMaxLimit,
            WaitMilliseconds = measured ? 0 : WaitAfter(account),
            KnownReleasedEpoch = account?.ReleasedEpoch ?? 0,
            WantsLeaseAge = true,
        };
    }

    // Asks more often after half an owner lease of silence, and from the end of a short lease, so that a takeover can begin in time.
    private int WaitAfter(NodeAccount? account)
    {
        if (account?.SinceHeartbeat.TotalMilliseconds > _news.Record.LeaseMilliseconds / 2) return SilentWaitMilliseconds;
        if (account?.LeaseLeft is not { } left) return WaitMilliseconds;
        return left <= TimeSpan.Zero ? SilentWaitMilliseconds : (int)Math.Min(Math.Ceiling(left.TotalMilliseconds), WaitMilliseconds);
    }

    private void Note(NodePeer peer, int place, TailReply? reply, TimeSpan? roundTrip)
    {
        lock (_gate)
        {
            var now = _site.Time.GetTimestamp();
            var account = reply is null ? null : NodeAccount.Of(peer.Node, reply, now, _news.Record.LeaseMilliseconds);
            if (_accounts[place] is { } before) account = account?.After(before, _site.Time.GetElapsedTime(before.ReceivedAt, now));
            _accounts[place] = account;
            if (account is not null) _answeredAt[place] = now;
            if (roundTrip is { } measured) _roundTrips[place] = measured;
            _source.Choose(_accounts, _roundTrips, peer.IsLocal ? place : TailSource.None);
        }

        _heard();
    }

    private void Avoid(int place)
    {
        lock (_gate) _source.Avoid(place);
    }
}
