using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Epochs;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Store.Layers;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>A volume whose journal was recovered in an epoch of this gateway. The epoch can be established.</summary>
internal sealed record RecoveredVolume(
    VolumeEpoch Identity, OwnerHost Owner, SliceClient Slices, OwedSlices Owed, VolumeStore Store);

/// <summary>
/// Fences the nodes and recovers the journal, in the epoch that this gateway has claimed. If the journal does not reach back to
/// the rows, the rows are rebuilt first.
/// </summary>
internal sealed class TakeoverRecovery(
    ControlRecord record,
    VolumePeers peers,
    IRowStore rows,
    ReplicationOptions options,
    TimeProvider time,
    ILoggerFactory loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger<TakeoverRecovery>();

    /// <summary>
    /// Recovers the journal in the claimed epoch. If a node has promised a higher epoch, claims one above it and starts again.
    /// </summary>
    /// <exception cref="VolumeLostException">
    /// The volume belongs to another owner, or the information about it is contradictory.
    /// </exception>
    public async Task<RecoveredVolume> RunAsync(CancellationToken cancellation)
    {
        peers.UseTrays(null);
        while (true)
        {
            var volume = new VolumeEpoch(record.Record.VolumeId, record.Record.Epoch);
            var owed = new OwedSlices(options.OwedSlicesMax);
            var slices = new SliceClient(volume, peers, owed, new SpilledSlices(rows), options, time);
            var owner = CreateOwner();
            var accepted = record.Record.HashesAcceptedThrough;
            var store = new VolumeStore(
                rows, owner, slices, options.Store with { HashesAcceptedThrough = accepted }, time, loggers.CreateLogger<VolumeStore>(),
                new DeltaSource(new CommittedEntries(peers, time).ReadAsync, options.AllowDeltasAsync));
            slices.Spilled.Store = slices.Trays.Store = store;
            var reason = await RecoverJournalAsync(owner, store, cancellation);
            if (reason == OwnerStopReason.None) return new RecoveredVolume(volume, owner, slices, owed, store);

            var (promise, oldest) = (owner.HighestPromise, owner.OldestBase);
            await owner.DisposeAsync();
            await store.DisposeAsync();
            if (reason == OwnerStopReason.BehindTrim)
            {
                var search = new CheckpointSearch(peers, new FetchReading(record.Record, time));
                await new RowRebuild(search, slices, _logger) { AcceptedThrough = accepted }.RestoreAsync(oldest, rows, cancellation);
            }
            else
            {
                if (reason != OwnerStopReason.Fenced || !await record.IsStillOursAsync(cancellation))
                {
                    throw new VolumeLostException($"Volume {options.Volume} cannot be taken over: {reason}.{AdviceFor(reason)}")
                    {
                        NeedsManualAction = reason == OwnerStopReason.HistoryLost,
                    };
                }

                await record.ClaimEpochAboveAsync(promise, cancellation);
            }
        }
    }

    private static string AdviceFor(OwnerStopReason reason) => reason switch
    {
        OwnerStopReason.OldConfiguration =>
            " Its nodes know of later members than the control plane does. If this persists, see nasgate recover.",
        OwnerStopReason.HistoryLost =>
            " Its nodes lack acknowledged changes, or have two histories, as after a machine was copied. See nasgate recover.",
        _ => "",
    };

    private static async Task<OwnerStopReason> RecoverJournalAsync(
        OwnerHost owner, VolumeStore store, CancellationToken cancellation)
    {
        try
        {
            return await owner.RecoverAsync(store.Listener, cancellation);
        }
        catch (OperationCanceledException)
        {
            await owner.DisposeAsync();
            await store.DisposeAsync();
            throw;
        }
    }

    private OwnerHost CreateOwner()
    {
        var core = new OwnerCore(new OwnerOptions
        {
            Record = record.Record,
            Applied = new LogBase(rows.Applied.Index, rows.Applied.Epoch, rows.Applied.Chain),
            MembersShareDisk = options.NodesShareDisk,
            ShortLease = options.ReadsByMajority() ? null : options.ShortLease,
        });
        return new OwnerHost(core, peers, record, options.Activity, time, _logger);
    }
}
