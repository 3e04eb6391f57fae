using System.Collections.Concurrent;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Lets the nodes read all their slices and journal entries from their disks, at a set rate. Damaged slices are repaired.
/// </summary>
/// <remarks>One loop for each node.</remarks>
internal sealed class Scrub(
    VolumeEpoch volume,
    VolumePeers peers,
    IVolumeStore store,
    OwedSlices owed,
    ClientTraffic traffic,
    ReplicationOptions options,
    TimeProvider time,
    ILogger logger)
{
    private const int StepBytes = 4 << 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AwayPause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodePeer, ScrubRound> _current = new();
    private long _scrubbedBytes;
    private long _rounds;

    public long ScrubbedBytes => Interlocked.Read(ref _scrubbedBytes);

    /// <summary>Number of completed rounds of all nodes.</summary>
    public long Rounds => Interlocked.Read(ref _rounds);

    /// <summary>Null before the first round on the node's present copy.</summary>
    public ScrubRound? RoundOf(NodePeer peer) =>
        _current.TryGetValue(peer, out var round) && (peer.Incarnation == round.Incarnation || peer.Incarnation == 0) ? round : null;

    public async Task RunAsync(NodePeer peer, CancellationToken cancellation)
    {
        if (options.ScrubBytesPerSecond == 0) return;

        var pace = new ScrubPace(options.ScrubBytesPerSecond, traffic.Read, time);
        if (ReadSaved().TryGetValue(peer.Node, out var saved)) _current[peer] = saved;
        try
        {
            while (!cancellation.IsCancellationRequested)
            {
                var (isUp, round) = (peer.IsUp, RoundOf(peer));
                var isDue = isUp && (round is null || pace.IsDue(round));
                if (isDue) await ContinueAsync(peer, BeginOrResume(peer, round), pace, cancellation);
                await Task.Delay(isUp ? PauseMin : AwayPause, time, cancellation);
            }
        }
        finally
        {
            _current.TryRemove(peer, out _);
        }
    }

    /// <summary>Runs an extra round on a node at full speed. False when the node stopped answering before the end.</summary>
    public async Task<bool> RoundAsync(NodePeer peer, CancellationToken cancellation)
    {
        for (var from = default(SliceId); await StepAsync(peer, from, cancellation) is { } reply; from = reply.Next)
        {
            if (reply.Next == default) return true;
        }

        return false;
    }

    // With the header and the padding of each slice.
    private static long BytesOn(NodePeer peer) =>
        peer.Condition is { } condition ? condition.SliceBytes + condition.SliceCount * SliceRecord.BytesOf(1) : 0;

    private ScrubRound BeginOrResume(NodePeer peer, ScrubRound? last) =>
        last is not null && last.Next != default ? last : new ScrubRound(peer.Incarnation, default, 0, time.GetUtcNow(), last?.Ended);

    private async Task ContinueAsync(NodePeer peer, ScrubRound round, ScrubPace pace, CancellationToken cancellation)
    {
        while (await StepAsync(peer, round.Next, cancellation) is { } reply && peer.Incarnation == round.Incarnation)
        {
            var (savesBefore, isComplete) = (round.Bytes / options.ScrubSavedBytes, reply.Next == default);
            round = round with { Next = reply.Next, Bytes = round.Bytes + reply.CheckedBytes };
            if (isComplete) round = round with { Ended = time.GetUtcNow() };
            if (isComplete || round.Bytes / options.ScrubSavedBytes > savesBefore) await SaveAsync(peer, round, cancellation);
            _current[peer] = round;

            // A node that has too many open files reads nothing.
            if (isComplete || reply.CheckedBytes == 0) return;
            await pace.RestAsync(reply.CheckedBytes, BytesOn(peer), cancellation);
        }
    }

    private async Task<ScrubReply?> StepAsync(NodePeer peer, SliceId from, CancellationToken cancellation)
    {
        if (await peer.ScrubAsync(volume.Volume, from, StepBytes, cancellation) is not { Outcome: NodeOutcome.Ok } reply) return null;

        Note(peer, reply.Damaged.Span);
        Interlocked.Add(ref _scrubbedBytes, reply.CheckedBytes);
        if (reply.Next == default) Interlocked.Increment(ref _rounds);
        return reply;
    }

    // Short rounds are frequent. They get no row, so that an idle volume writes nothing.
    private Task SaveAsync(NodePeer peer, ScrubRound round, CancellationToken cancellation)
    {
        var (change, isLong) = (new SystemRowChange(), round.Bytes >= options.ScrubSavedBytes);
        var outdated = ReadSaved().Keys.Where(node => node == peer.Node ? !isLong : peers.Find(node) is null).ToList();
        foreach (var node in outdated) change.Delete(ScrubRound.KeyOf(node));
        if (isLong) change.Put(ScrubRound.KeyOf(peer.Node), round.ToRow());
        return isLong || outdated.Count > 0 ? traffic.CommitOwnAsync(change, cancellation) : Task.CompletedTask;
    }

    private Dictionary<string, ScrubRound> ReadSaved()
    {
        using var rows = store.OpenSnapshot();
        return ScrubRound.ReadAll(rows);
    }

    private void Note(NodePeer peer, ReadOnlySpan<SliceId> damaged)
    {
        if (damaged.IsEmpty) return;
        using var snapshot = store.OpenSnapshot();
        foreach (var stored in damaged)
        {
            var (id, number) = Shard.Split(stored);

            // Nothing refers to this slice. It is deleted with the other orphans.
            if (!SystemRows.TryFindLiveSlice(snapshot, id, out var slice)) continue;
            if (peers.Layout.NodesOf(id) is var nodes && (!nodes.Contains(peer) || nodes.ShardOf(peer).Number != number)) continue;
            owed.Add(peer, slice, damaged: true);
            Log.ScrubFound(logger, peer.Node, id);
        }
    }
}
