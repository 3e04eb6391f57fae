using Gateway.Replication.Control;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>The last known content of the control plane about one volume.</summary>
/// <remarks>Any thread. The content may be outdated, so it is only used to decide when to try a takeover.</remarks>
internal sealed class VolumeNews : IAsyncDisposable
{
    private readonly string _volume;
    private readonly TimeProvider _time;
    private readonly Action _changed;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _watching;
    private volatile VolumeFacts _known;
    private long _epochSince;

    /// <param name="control">The control plane, which is watched until disposal.</param>
    /// <param name="record">The record of the volume as it was last read.</param>
    /// <param name="changed">Called after each change. Must not block.</param>
    public VolumeNews(
        IControlPlane control, string volume, VolumeRecord record, TimeProvider time, ILogger logger, Action changed)
    {
        (_volume, _time, _changed) = (volume, time, changed);
        _known = VolumeFacts.Of(record);
        _epochSince = time.GetTimestamp();
        var watch = new NewsWatch(control, time, logger, _closing.Token);
        _watching = Task.WhenAll(
            WatchAsync(watch, VolumeRecords.Key(volume), (known, view) => known.WithRecord(volume, view)),
            WatchAsync(watch, VolumeKeys.Placements, (known, view) => known with { Placements = view }),
            WatchAsync(watch, VolumeKeys.Alive, (known, view) => known.WithAlive(volume, view)));
    }

    /// <inheritdoc cref="VolumeLifecycleOptions.LeaderOf"/>
    public Func<string, string?> LeaderOf { private get; init; } = _ => null;

    /// <summary>The volume that this one follows; null for none.</summary>
    public string? Leader => LeaderOf(_volume);

    public VolumeRecord Record => _known.Record;

    /// <summary>How long ago this gateway learned of the epoch in the record.</summary>
    public TimeSpan EpochAge => _time.GetElapsedTime(Volatile.Read(ref _epochSince));

    /// <summary>
    /// The wanted gateway, and the version of this request; null when there is none. For a volume that follows another, it is the owner
    /// of that one, and the version is its negated epoch.
    /// </summary>
    public (string Gateway, long Version)? Placement => Leader is not { } leader ? _known.PreferenceOf(_volume)
        : _known.Owners.GetValueOrDefault(leader) is { } owner ? (owner.Gateway, -(long)owner.Epoch)
        : null;

    /// <summary>
    /// The gateway that goes first when the volume has no owner. If the owner of the leading volume is gone too, both volumes choose alike.
    /// </summary>
    public string? FirstChoice
    {
        get
        {
            var wanted = Placement?.Gateway;
            var isThere = wanted is not null && (Record.Epoch == 0 || Standbys.Any(standby => standby.Gateway == wanted));
            if (Leader is { } leader && !isThere) wanted = _known.PreferenceOf(leader)?.Gateway;
            return Standbys.Any(standby => standby.Gateway == wanted && standby.Reluctant) ? null : wanted;
        }
    }

    public OwnerPresence? Owner => _known.Owners.GetValueOrDefault(_volume);

    public IReadOnlyList<StandbyPresence> Standbys => _known.Standbys;

    /// <summary>How many volumes each gateway serves, apart from those that belong with this one.</summary>
    public IReadOnlyDictionary<string, int> VolumesOwned => _known.Owners
        .Where(owner => owner.Key == _volume || (LeaderOf(owner.Key) ?? owner.Key) != (Leader ?? _volume))
        .CountBy(owner => owner.Value.Gateway).ToDictionary();

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _watching;
        _closing.Dispose();
    }

    private Task WatchAsync(NewsWatch watch, string prefix, Func<VolumeFacts, ControlView, VolumeFacts> note) =>
        watch.RunAsync(prefix, view => Change(known => note(known, view)));

    // Compares references: two records can be equal and still be different objects. A comparison of their values could overlook
    // another thread's change and lose this one.
    private void Change(Func<VolumeFacts, VolumeFacts> change)
    {
        VolumeFacts before, after;
        do
        {
            before = _known;
            after = change(before);
        }
        while (!ReferenceEquals(Interlocked.CompareExchange(ref _known, after, before), before));

        if (after.Record.Epoch != before.Record.Epoch) Volatile.Write(ref _epochSince, _time.GetTimestamp());
        _changed();
    }
}
