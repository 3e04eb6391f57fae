using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>One round of <see cref="TrayUpkeep"/>: counts the trays, starts moves, and then attends to the nodes.</summary>
/// <remarks>One loop. Any thread may read the last count.</remarks>
internal sealed class TrayRound
{
    /// <summary>A forced recovery may go back to rows that do not know all shard numbers. So each era begins with its own.</summary>
    private const uint NumbersPerEra = 1 << 16;

    private readonly VolumeSite _volume;
    private readonly RecoveredVolume _recovered;
    private readonly ShardFill _fill;
    private readonly NodeAdmission _admission;
    private readonly NodeUpkeep _nodes;
    private readonly Action _wake;
    private readonly TrayAdoption _adoption;
    private readonly TrayCount _count;
    private readonly TrayMoves _moves;
    private readonly LayoutProgress _progress;
    private readonly CountValidity _validity;
    private readonly Random _random;
    private (TrayCensus Census, bool IsStuck)? _last;

    public TrayRound(VolumeSite volume, RecoveredVolume recovered, ShardFill fill, VolumeWork work, NodeUpkeep nodes, Action wake)
    {
        (_volume, _recovered, _fill, _nodes, _wake) = (volume, recovered, fill, nodes, wake);
        _admission = new NodeAdmission(volume, work);
        var site = new TraySite(recovered, volume.Peers, fill, work.Heal.Traffic, volume.Options.DiscardDelay, volume.Time);
        var sizes = new TraySizes(site);
        recovered.Slices.Discarded = sizes.NoteDiscarded;
        _adoption = new TrayAdoption(recovered, volume.Peers, site, sizes);
        _count = new TrayCount(recovered, sizes, _adoption, volume.Time);
        _moves = new TrayMoves(site, wake, volume.Time);
        _progress = new LayoutProgress(volume.Time);
        _validity = new CountValidity(volume.Time);
        _random = new Random(recovered.Identity.GetHashCode());
    }

    /// <summary>Null before the first count.</summary>
    public CountedLayout? Counted { get; private set; }

    /// <summary>Returns how long the count has taken.</summary>
    public async Task<TimeSpan> RunAsync(VolumeRecord record, CancellationToken cancellation)
    {
        await _admission.RunAsync(record, cancellation);
        if (_last is null) await _count.MeasureEarlierAsync(cancellation);
        await _moves.CollectAsync();

        var began = _volume.Time.GetTimestamp();
        var map = _recovered.Slices.Survey.Read(record.Layout!);
        var basis = FindBasis(record, map);
        if (_last is var (last, isStuck) && _validity.Holds(basis))
        {
            Publish(record, map, last, isStuck);
            await _nodes.StepAsync(record, map, isEmpty: _ => false, cancellation);
            return TimeSpan.Zero;
        }

        var era = (uint)Math.Min(record.ConfigGeneration / RecoveryEra.Step * NumbersPerEra, Shard.NumberMax);
        var plan = new TrayPlan(map, record.Layout!.Protection, era, _random) { Classes = record.Layout.Classes };
        var census = new TrayCensus(map, plan, node => IsWhole(map, node));
        var (open, adopted, isBlocked) = _count.Run(record.Layout, census, _moves.IsBusy);
        Publish(record, map, census, isStuck: _moves.Start(census.Due, plan, cancellation));
        _validity.NoteCount(basis, census.Trays, isBusy: _moves.Running.Any() || adopted.Count != 0 || isBlocked);
        var worked = _volume.Time.GetElapsedTime(began);

        await _adoption.AdoptAsync(adopted, isBlocked, cancellation);
        if (adopted.Count != 0) _wake();
        var named = open.SelectMany(tray => tray.Shards).Concat(_moves.Running.SelectMany(move => move.Target.Concat(move.Tray.AllShards)))
            .Select(shard => shard.Node).ToHashSet();
        await _nodes.StepAsync(record, map, node => census.TraysOn(node) == 0 && !named.Contains(node), cancellation);
        return worked;
    }

    /// <inheritdoc cref="TrayMoves.EndAsync"/>
    public Task EndAsync() => _moves.EndAsync();

    private CountBasis FindBasis(VolumeRecord record, NodeMap map)
    {
        var (open, next) = _recovered.Slices.Trays.List();
        var nodes = map.Nodes.Select(node => (node.Presence, node.Disk, IsWhole(map, node.Name)));
        return new CountBasis(record.ConfigGeneration, [.. nodes], [.. open.Select(tray => tray.Id), next]);
    }

    private bool IsWhole(NodeMap map, string node) =>
        map[node].Answers && _volume.Peers.Find(node) is { } peer && _recovered.Owed.CountOf(peer) == 0;

    private void Publish(VolumeRecord record, NodeMap map, TrayCensus census, bool isStuck)
    {
        _last = (census, isStuck);
        var content = census.CopiedBytes + census.CodedBytes;
        _recovered.Slices.Survey.DiskPerByte = content == 0 ? 0 : (double)census.DiskBytes / content;

        var running = _moves.Running.Where(move => move.Bytes != 0).ToList();
        var waits = _moves.HasFailed ? _fill.Problem : isStuck && running.Count == 0 ? "too few nodes answer and have the space" : "";
        var due = census.Work ?? (running.Count == 0 ? null : (running[0].Reason, running.Sum(move => move.Bytes)));
        var status = LayoutProgress.Describe(record, map, census);
        Counted = new CountedLayout(record.ConfigGeneration, status with
        {
            Work = _progress.Follow(due, _fill.MovedBytes, waits),
            Warnings = _nodes.Problem.Length == 0 ? status.Warnings : [.. status.Warnings, $"the voters cannot change: {_nodes.Problem}"],
        });
    }
}

/// <param name="Generation">Of the record with which the trays were counted.</param>
internal sealed record CountedLayout(ulong Generation, LayoutStatus Status);
