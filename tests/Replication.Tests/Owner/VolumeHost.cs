using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Tests.Owner;

/// <summary>
/// A volume that the test owns from the start. Unlike a VolumeLifecycle, it takes the volume from an earlier owner without waiting.
/// </summary>
/// <remarks>
/// Call <see cref="StartAsync"/> first, then use <see cref="Store"/>. <see cref="Stopped"/> completes when the ownership ends
/// without a request (fenced, broken). <see cref="StopAsync"/> gives the volume up in good order.
/// </remarks>
internal sealed class VolumeHost : IAsyncDisposable
{
    private readonly ReplicationOptions _options;
    private readonly VolumeSite _site;
    private readonly TaskCompletionSource<JournalStop> _stopped =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private OwnedVolume? _owned;
    private bool _stopping;

    public VolumeHost(
        ReplicationOptions options, IControlPlane control, TimeProvider time, ILoggerFactory loggers)
    {
        _options = options;
        _site = new VolumeSite(options, control, time, loggers);
    }

    /// <summary>Only after <see cref="StartAsync"/> has completed.</summary>
    public IVolumeStore Store => Owned.Store;

    /// <summary>Completes when the volume is no longer served.</summary>
    public Task<JournalStop> Stopped => _stopped.Task;

    public VolumeStatus Status => _owned?.Status ?? VolumeStatusView.Unowned(_options.Volume, "recovering", _site.Peers);

    public OwnedVolume Owned => _owned ?? throw new InvalidOperationException("The volume is not started.");

    /// <summary>
    /// Claims an epoch, fences the nodes, recovers the journal and establishes the epoch. Waits without a time limit for a
    /// majority of the nodes, or for all nodes if the volume is new.
    /// </summary>
    /// <exception cref="VolumeLostException">The volume cannot be owned.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await _site.OpenAsync(cancellation);
        await _site.ControlRecord.AdmitFreshAsync(_site.Peers, cancellation);
        await _site.ControlRecord.ClaimEpochAboveAsync(0, cancellation);
        _owned = await OwnedVolume.OpenAsync(_site, cancellation);
        _ = FollowAsync(_owned);
    }

    /// <inheritdoc cref="OwnedVolume.VerifyAsync(IEnumerable{SliceRef}, CancellationToken)"/>
    public Task<VerifyResult> VerifyAsync(IEnumerable<SliceRef>? only, CancellationToken cancellation) =>
        Owned.VerifyAsync(only, cancellation);

    /// <inheritdoc cref="OwnedVolume.VerifyAsync(IEnumerable{SliceRef}, RowSelection, VerifyProgress, CancellationToken)"/>
    public Task<VerifyResult> VerifyAsync(IEnumerable<SliceRef> slices, RowSelection rows, CancellationToken cancellation) =>
        Owned.VerifyAsync(slices, rows, new VerifyProgress(), cancellation);

    /// <inheritdoc cref="OwnedVolume.Owed"/>
    public IReadOnlyList<OwedCopy> Owed => Owned.Owed;

    /// <inheritdoc cref="OwnedVolume.HealAsync"/>
    public Task HealAsync(IReadOnlySet<SliceId>? only, CancellationToken cancellation) => Owned.HealAsync(only, cancellation);

    /// <inheritdoc cref="OwnedVolume.ScrubAsync"/>
    public Task ScrubAsync(CancellationToken cancellation) => Owned.ScrubAsync(cancellation);

    /// <inheritdoc cref="OwnedVolume.CheckpointAsync"/>
    public Task<bool> CheckpointAsync() => Owned.CheckpointAsync();

    /// <inheritdoc cref="OwnedVolume.ChangeMembersAsync"/>
    public async Task<string?> ChangeMembersAsync(MemberRequest request, CancellationToken cancellation) =>
        (await Owned.ChangeMembersAsync(request, cancellation))?.Message;

    /// <summary>Ends the background work, hands the volume over, and closes rows and links. Takes at most five seconds.</summary>
    public async Task StopAsync()
    {
        if (_stopping) return;
        _stopping = true;
        if (_owned is not null)
        {
            await _owned.ReleaseAsync(keepsVerifier: false, successor: "");
            await _owned.DisposeAsync();
        }

        await _site.DisposeAsync();
        _stopped.TrySetResult(JournalStop.Closed);
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private async Task FollowAsync(OwnedVolume owned) => _stopped.TrySetResult(await owned.Stopped);
}
