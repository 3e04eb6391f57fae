using Gateway.Replication.Owner.Epochs;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner;

/// <summary>Creates a <see cref="VolumeStatus"/> from the parts of a volume.</summary>
internal sealed class VolumeStatusView(
    string volume,
    OwnerHost owner,
    IRowStore rows,
    VolumePeers peers,
    VolumeWork work,
    VolumeStore store,
    HistoryUpkeep history,
    SpaceForecast forecast)
{
    /// <summary>Status of a volume that this process does not own.</summary>
    public static VolumeStatus Unowned(string volume, string state, VolumePeers peers) => new()
    {
        Volume = volume,
        Epoch = 0,
        State = state,
        CommitIndex = 0,
        AppliedIndex = 0,
        CheckpointIndex = 0,
        Rows = 0,
        LeaseRemaining = TimeSpan.Zero,
        Space = default,
        WrittenBytes = 0,
        ReadBytes = 0,
        HealedSlices = 0,
        HealedBytes = 0,
        OrphansFreed = 0,
        ScrubbedBytes = 0,
        ScrubRounds = 0,
        Nodes = [.. peers.Select(peer => NodeStandingView.OfUnowned(peer, peers.HasOtherCopy(peer)))],
    };

    /// <summary>Any thread, also while the volume is given up and afterwards.</summary>
    public VolumeStatus Read()
    {
        var (checkpoint, historyStatus, clockStep) = ReadRows();
        var expected = forecast.Read();
        return new VolumeStatus
        {
            Volume = volume,
            Epoch = owner.Epoch,
            State = State,
            CommitIndex = owner.CommitIndex,
            AppliedIndex = rows.Applied.Index,
            CheckpointIndex = checkpoint,
            History = historyStatus,
            ClockStep = clockStep,
            Rows = rows.Count,
            LeaseRemaining = owner.LeaseRemaining,
            Space = expected.Space,
            ReclaimableBytes = expected.ReclaimableBytes,
            WrittenBytes = work.Slices.WrittenBytes,
            ReadBytes = work.Slices.ReadBytes,
            HealedSlices = work.Heal.HealedSlices,
            HealedBytes = work.Heal.HealedBytes,
            OrphansFreed = work.Heal.Orphans.Freed,
            ComparedSlices = work.Heal.ComparedSlices,
            ScrubbedBytes = work.Scrub.ScrubbedBytes,
            ScrubRounds = work.Scrub.Rounds,
            SpilledSlices = work.Slices.Spilled.Slices,
            SpilledBytes = work.Slices.Spilled.Bytes,
            SpillReason = work.Slices.Spilled.Slices == 0 ? "" : SpillReason.Of(peers, work.Owed),
            Nodes = [.. peers.Select(StandingOf)],
        };
    }

    private NodeStanding StandingOf(NodePeer peer)
    {
        // Before the owed slices are counted: a comparison adds them before it ends.
        var isUnchecked = peer.Condition is null || !peer.IsWitness && !work.Heal.IsChecked(peer);
        var scrub = work.Scrub.RoundOf(peer);
        return NodeStandingView.Of(peer, owner.ProgressOf(peer.Node), work.Owed, owner.SinceReply(peer.Node)) with
        {
            IsUnchecked = isUnchecked,
            ScrubbedAt = scrub?.Ended,
            ScrubBeganAt = scrub?.Began,
        };
    }

    private (ulong Checkpoint, HistoryStatus? History, ClockStep? ClockStep) ReadRows()
    {
        try
        {
            using var present = rows.OpenSnapshot();
            var checkpoint = Checkpoint.ReadAll(present).LastOrDefault()?.Position.Index ?? 0;
            return (checkpoint, history.StatusOf(present), history.Clock.StatusOf(present));
        }
        catch (ObjectDisposedException)
        {
            // The volume was lost a moment ago, and its rows are closed. The state says so.
            return default;
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            // The rows have reported it, and are built again. Timers read the status, where an exception would end the process.
            return default;
        }
    }

    private string State => store.Stopped.IsCompleted || owner.Stopped.IsCompleted ? "stopped"
        : owner.Phase != OwnerPhase.Leading ? "recovering"
        : owner.LeaseValid ? "serving"
        : "waiting";
}
