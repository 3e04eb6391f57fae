using System.Text;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Standby;

/// <summary>Why a gateway tries to become the owner of a volume.</summary>
public enum TakeoverCause
{
    /// <summary>There is no reason to try.</summary>
    None,

    /// <summary>The volume never had an owner.</summary>
    FirstOwner,

    /// <summary>The owner gave up in good order: it has stopped, or it hands the volume over.</summary>
    Released,

    /// <summary>A majority of the nodes has not heard an owner for ¾ of the full owner lease, or a short lease has expired.</summary>
    Silent,
}

/// <summary>Everything on which a standby bases its decision.</summary>
internal sealed record TakeoverView
{
    /// <summary>The gateway that decides.</summary>
    public required string Gateway { get; init; }

    public required string Volume { get; init; }

    /// <summary>The volume that this one follows; null for none.</summary>
    public string? Leader { get; init; }

    /// <summary>This gateway takes the volume only if no other one does.</summary>
    public bool IsReluctant { get; init; }

    public required VolumeRecord Record { get; init; }

    /// <summary>How long ago this gateway learned of the epoch in the record.</summary>
    public required TimeSpan EpochAge { get; init; }

    /// <summary>The last report of each node, and its age.</summary>
    public required IReadOnlyList<(TimeSpan Age, NodeAccount Account)> Accounts { get; init; }

    /// <summary>The gateway that is wanted to own the volume; null for any.</summary>
    public string? Placement { get; init; }

    public IReadOnlyList<StandbyPresence> Standbys { get; init; } = [];

    public IReadOnlyDictionary<string, int> VolumesOwned { get; init; } = new Dictionary<string, int>();
}

/// <summary>
/// Decides when a standby tries to take its volume over. The rule has no state, and it matters only for liveness. A wrong
/// decision costs an epoch, but there are never two owners at once: the promises of the nodes and the owner lease prevent that
/// (quorum-protocol.md §6.2, §6.5).
/// </summary>
/// <remarks>
/// The rule uses what the nodes hear, not what the control plane says. An owner that is cut off from the control plane
/// continues as long as the nodes renew its owner lease. The takeover begins before a full lease ends, so that the first
/// steps take place while the rest of it passes. A short lease leaves no time to spare, so it must have expired (ADR 35).
/// </remarks>
internal static class TakeoverRule
{
    /// <summary>Older reports are ignored.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromMilliseconds(700);

    /// <summary>How long a node must keep reporting that a short lease has expired: three more punctual reports.</summary>
    private static readonly TimeSpan OverdueMin = TimeSpan.FromMilliseconds(120);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan FirstOwnerPatience = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a gateway that serves volumes waits for others to announce themselves for a new one. The gateway that was asked to make
    /// the volume knows of it first.
    /// </summary>
    private static readonly TimeSpan AnnouncementPatience = TimeSpan.FromMilliseconds(700);

    /// <summary>After a hand-over, how long others wait for the gateway that is to own the volume next.</summary>
    public static readonly TimeSpan HandOverPatience = TimeSpan.FromSeconds(2);

    /// <summary>How long a reluctant gateway waits for the others. Older ones may wait for it as the wanted one.</summary>
    private static readonly TimeSpan LastResortPatience = 2 * HandOverPatience;

    public static TakeoverCause CauseOf(TakeoverView view)
    {
        if (view.Record.Epoch == 0) return TakeoverCause.FirstOwner;

        var epoch = view.Record.Epoch;
        foreach (var (_, account) in view.Accounts) epoch = Math.Max(epoch, account.HeartbeatEpoch);
        if (view.Accounts.Any(report => report.Account.ReleasedEpoch >= epoch)) return TakeoverCause.Released;
        return IsSilent(view) ? TakeoverCause.Silent : TakeoverCause.None;
    }

    /// <summary>How long to wait after the cause was first seen, so that other gateways may go first.</summary>
    /// <param name="view">The present view.</param>
    /// <param name="cause">Not <see cref="TakeoverCause.None"/>.</param>
    /// <param name="random">A number in [0, 1), drawn again whenever the cause changes.</param>
    public static TimeSpan PatienceOf(TakeoverView view, TakeoverCause cause, double random)
    {
        var rank = RankOf(view);
        var patience = rank == 0 ? TimeSpan.Zero : Step * (rank + random);
        var isWanted = view.Placement == view.Gateway;
        var othersTurn = !isWanted && view.Standbys.Any(standby => standby.Gateway == view.Placement);
        if (cause == TakeoverCause.Released && othersTurn) patience += HandOverPatience;
        if (cause == TakeoverCause.FirstOwner) patience = FirstPatienceOf(view, rank, patience);
        var isLastResort = view.IsReluctant && view.Standbys.Any(standby => standby.Ready && standby.Gateway != view.Gateway);
        return isLastResort ? patience + LastResortPatience : patience;
    }

    /// <summary>
    /// True while another gateway may still be taking the volume over: it has claimed the epoch, and no majority of the nodes
    /// is known to have heard it yet. It gets the length of an owner lease, plus a random part of up to half of one. Otherwise
    /// two gateways could interrupt each other's attempts forever.
    /// </summary>
    /// <remarks>
    /// It is not enough that one node has heard the new owner. The reports of the other nodes may be slightly older and still
    /// report silence.
    /// </remarks>
    public static bool IsRivalAtWork(TakeoverView view, double random)
    {
        if (view.Record.Epoch == 0) return false;

        var heard = view.Accounts.Count(report => report.Account.HeartbeatEpoch >= view.Record.Epoch);
        return heard < QuorumRule.Majority(view.Record.Members.Count)
            && view.EpochAge.TotalMilliseconds < view.Record.LeaseMilliseconds * (1 + random / 2);
    }

    /// <summary>True when the node has missed the owner for long enough to begin a takeover.</summary>
    public static bool ReportsSilence(NodeAccount account, VolumeRecord record) =>
        account.SinceHeartbeat.TotalMilliseconds >= record.LeaseMilliseconds * 0.75 || account.Overdue >= OverdueMin;

    // The owner of the leading volume is running, even if it has not announced itself for the new volume yet.
    private static TimeSpan FirstPatienceOf(TakeoverView view, int rank, TimeSpan patience)
    {
        var isWanted = view.Placement == view.Gateway;
        if (!isWanted && view is { Leader: not null, Placement: not null }) return patience + FirstOwnerPatience;
        if (!isWanted && IsAloneSoFar(view)) return AnnouncementPatience;
        return rank > 0 ? patience + FirstOwnerPatience : patience;
    }

    private static bool IsAloneSoFar(TakeoverView view) =>
        view.VolumesOwned.GetValueOrDefault(view.Gateway) > 0 && view.Standbys.All(standby => standby.Gateway == view.Gateway);

    // During a change of the members, a majority of the old and one of the new members are needed, as for everything else.
    private static bool IsSilent(TakeoverView view) => IsSilent(view, view.Record.Members)
        && (view.Record.NewMembers is not { } joining || IsSilent(view, joining));

    private static bool IsSilent(TakeoverView view, IReadOnlyList<VolumeMember> members)
    {
        var silent = members.Count(member => view.Accounts.Any(report =>
            report.Account.Node == member.NodeId && report.Age <= FreshFor && ReportsSilence(report.Account, view.Record)));
        return silent >= QuorumRule.Majority(members.Count);
    }

    // The wanted gateway comes first, then those that are caught up, then those that serve the fewest volumes. All gateways that
    // see the same standbys find the same order.
    private static int RankOf(TakeoverView view)
    {
        var own = view.Standbys.FirstOrDefault(standby => standby.Gateway == view.Gateway)
            ?? new StandbyPresence(view.Gateway, Ready: false);
        return view.Standbys.Count(other => other.Gateway != own.Gateway && OrderOf(view, other).CompareTo(OrderOf(view, own)) < 0);
    }

    private static (int Unwanted, int Behind, int Serves, ulong Lot) OrderOf(TakeoverView view, StandbyPresence standby) => (
        standby.Gateway == view.Placement ? 0 : 1,
        standby.Ready ? 0 : 1,
        view.VolumesOwned.GetValueOrDefault(standby.Gateway),
        RowHash.OfKey(Encoding.UTF8.GetBytes($"{view.Leader ?? view.Volume}/{standby.Gateway}")));
}
