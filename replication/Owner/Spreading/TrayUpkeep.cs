using System.Threading.Channels;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Counts the trays of a spread volume again and again, and starts the moves that are due (layout.md §5).</summary>
/// <remarks>One loop. Any thread may read the status.</remarks>
internal sealed class TrayUpkeep
{
    /// <summary>A count reads every tray's row, so it rests this many times as long as it has worked.</summary>
    private const int RestFactor = 10;

    /// <summary>A forced recovery may go back to rows that do not know all shard numbers. So each era begins with its own.</summary>
    private const uint NumbersPerEra = 1 << 16;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);

    /// <summary>No tray is open for longer, and on a nearly full volume none stays in copies for longer.</summary>
    private static readonly TimeSpan Hurried = TimeSpan.FromHours(1);

    private readonly VolumeSite _volume;
    private readonly RecoveredVolume _recovered;
    private readonly TraySite _site;
    private readonly NodeUpkeep _nodes;
    private readonly TraySizes _sizes;
    private readonly TrayAdoption _adoption;
    private readonly TrayMoves _moves;
    private readonly LayoutProgress _progress;
    private readonly Random _random;
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private volatile Counted? _counted;

    public TrayUpkeep(VolumeSite volume, RecoveredVolume recovered, TraySite site, NodeUpkeep nodes)
    {
        (_volume, _recovered, _site, _nodes) = (volume, recovered, site, nodes);
        _sizes = new TraySizes(site);
        _adoption = new TrayAdoption(recovered, volume.Peers, site, _sizes);
        _moves = new TrayMoves(site, Wake, volume.Time);
        _progress = new LayoutProgress(volume.Time);
        _random = new Random(HashCode.Combine(recovered.Identity));
    }

    /// <summary>Null while the volume is not spread.</summary>
    public LayoutStatus? Status => _volume.Record is { Layout: { } layout } record && _counted is var counted
        ? (counted?.Status ?? new LayoutStatus { Layout = layout }) with
        {
            Layout = layout,
            IsCurrent = counted?.Generation == record.ConfigGeneration,
        }
        : null;

    public void Wake() => _wake.Writer.TryWrite(true);

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (_volume.Peers.Record.Layout is null) await _wake.Reader.ReadAsync(cancellation);

        _recovered.Slices.Discarded = _sizes.NoteDiscarded;
        using var moving = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var timer = _volume.Time.CreateTimer(_ => Wake(), null, Period, Period);
        try
        {
            while (true)
            {
                var rest = await LookAsync(_volume.Peers.Record, moving.Token) * RestFactor;
                await Task.Delay(rest > PauseMin ? rest : PauseMin, _volume.Time, cancellation);
                await _wake.Reader.ReadAsync(cancellation);
            }
        }
        finally
        {
            await moving.CancelAsync();
            await _moves.EndAsync();
        }
    }

    // Returns how long the count has taken.
    private async Task<TimeSpan> LookAsync(VolumeRecord record, CancellationToken cancellation)
    {
        await _nodes.AdmitAsync(record, cancellation);
        await _moves.CollectAsync();

        var began = _volume.Time.GetTimestamp();
        var map = _recovered.Slices.Survey.Read(record.Layout!);
        var era = (uint)Math.Min(record.ConfigGeneration / RecoveryEra.Step * NumbersPerEra, Shard.NumberMax);
        var plan = new TrayPlan(map, record.Layout!.Protection, era, _random);
        var census = new TrayCensus(map, plan, node => IsWhole(map, node));
        var (open, adopted, isBlocked) = Count(record.Layout, census);
        var isStuck = _moves.Start(census.Due, plan, cancellation);
        Publish(record, map, census, isStuck);
        var worked = _volume.Time.GetElapsedTime(began);

        await _adoption.AdoptAsync(adopted, isBlocked, cancellation);
        if (adopted.Count != 0) Wake();
        var named = open.SelectMany(tray => tray.Shards).Concat(_moves.Running.SelectMany(move => move.Target.Concat(move.Tray.AllShards)))
            .Select(shard => shard.Node).ToHashSet();
        await _nodes.StepAsync(record, map, node => census.TraysOn(node) == 0 && !named.Contains(node), cancellation);
        return worked;
    }

    private bool IsWhole(NodeMap map, string node) =>
        map[node].Answers && _volume.Peers.Find(node) is { } peer && _recovered.Owed.CountOf(peer) == 0;

    private (List<Tray> Open, List<Tray> Adopted, bool IsBlocked) Count(VolumeLayout layout, TrayCensus census)
    {
        var (now, space) = (_volume.Time.GetUtcNow().ToUnixTimeSeconds(), _recovered.Slices.Space);
        var hurried = Math.Min(layout.ColdAfterSeconds, (long)Hurried.TotalSeconds);
        var coldAfter = space.AvailableBytes < space.TotalBytes / 5 ? hurried : layout.ColdAfterSeconds;
        _recovered.Slices.Trays.Seal(tray => now - tray.Tray.OpenedSecond > hurried);
        _sizes.Refresh();

        // Before the rows are read, so that no tray in them seems closed and is not.
        var (open, next) = _recovered.Slices.Trays.List();
        using var rows = _recovered.Store.OpenSnapshot();
        foreach (var tray in TrayRows.ReadAll(rows))
        {
            var isClosed = tray.Id < next && !open.Exists(other => other.Id == tray.Id);
            var isCold = isClosed && now - tray.OpenedSecond >= coldAfter;
            var reason = census.Add(tray, _sizes.Of(tray.Id, isClosed), isCold, isClosed && !_moves.IsBusy(tray.Id));
            if (!isClosed && reason is MoveReason.Rebuild) _recovered.Slices.Trays.Seal(other => other.Tray.Id == tray.Id);
        }

        var (adopted, isBlocked) = _adoption.Count(rows, census);
        return (open, adopted, isBlocked);
    }

    private void Publish(VolumeRecord record, NodeMap map, TrayCensus census, bool isStuck)
    {
        var content = census.CopiedBytes + census.CodedBytes;
        _recovered.Slices.Survey.DiskPerByte = content == 0 ? 0 : (double)census.DiskBytes / content;

        var running = _moves.Running.Where(move => move.Bytes != 0).ToList();
        var waits = _moves.HasFailed ? _site.Problem : isStuck && running.Count == 0 ? "too few nodes answer and have the space" : "";
        var due = census.Work ?? (running.Count == 0 ? null : (running[0].Reason, running.Sum(move => move.Bytes)));
        var status = LayoutProgress.Describe(record, map, census, node => IsWhole(map, node));
        _counted = new Counted(record.ConfigGeneration, status with
        {
            Work = _progress.Follow(due, _site.MovedBytes, waits),
            Warnings = _nodes.Problem.Length == 0 ? status.Warnings : [.. status.Warnings, $"the voters cannot change: {_nodes.Problem}"],
        });
    }

    private sealed record Counted(ulong Generation, LayoutStatus Status);
}
