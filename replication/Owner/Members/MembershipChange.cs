using System.Threading.Channels;
using Gateway.Replication.Control;
using Gateway.Replication.Owner.Epochs;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Members;

/// <summary>
/// Changes the members of a volume while it is served (quorum-protocol.md §8). The control record contains the wanted members
/// and the progress. So any later owner of the volume can continue the change.
/// </summary>
/// <remarks>One loop makes the changes. Requests and status may come from any thread.</remarks>
internal sealed class MembershipChange
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How often the record is read when no change is in progress. A compare-and-set that was given up may still take effect
    /// later.
    /// </summary>
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(5);

    private readonly VolumeSite _site;
    private readonly OwnerHost _owner;
    private readonly VolumeWork _work;
    private readonly SliceEvacuation _evacuation;
    private readonly Retirement _retirement;
    private readonly Func<VolumeRecord, CancellationToken, Task> _append;
    private readonly ILogger _logger;
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private volatile string _reason = "";
    private volatile bool _isTaking;

    /// <param name="append">Appends a Config entry to the journal; completes when it is committed.</param>
    public MembershipChange(
        VolumeSite site, OwnerHost owner, RecoveredVolume recovered, VolumeWork work,
        Func<VolumeRecord, CancellationToken, Task> append, ILogger logger)
    {
        (_site, _owner, _work, _append, _logger) = (site, owner, work, append, logger);
        _evacuation = new SliceEvacuation(site.Peers, recovered.Slices, recovered.Owed, work, site.Time);
        _retirement = new Retirement(site.Time, logger);
    }

    private ControlRecord ControlRecord => _site.ControlRecord;

    private VolumePeers Peers => _site.Peers;

    /// <summary>Called when another record is in use. Must not block.</summary>
    public Action? Adopted { get; set; }

    /// <summary>Null when no change is in progress.</summary>
    public ChangeProgress? Progress
    {
        get
        {
            // A change is also in progress while this gateway does not use the members of the record yet.
            var record = ControlRecord.Record;
            var used = !_isTaking && record.ConfigGeneration == Peers.Record.ConfigGeneration;
            if ((record.NewMembers ?? record.WantedMembers ?? (used ? null : record.Members)) is not { } target)
                return null;

            return new ChangeProgress
            {
                Phase = record.WantedMembers is not null ? "learning" : !used || _evacuation.IsDone ? "ending"
                    : !_owner.MayEndChange ? "joining" : "copying",
                Members = [.. target.Select(member => member.NodeId)],
                BytesLeft = _evacuation.BytesLeft,
                BytesPerSecond = _evacuation.BytesPerSecond,
                Reason = _reason,
            };
        }
    }

    /// <summary>Writes a request to the control record. The loop carries it out.</summary>
    /// <returns>Null when the request is accepted, else the reason why not.</returns>
    /// <exception cref="ControlPlaneException">It is unknown whether the request was written.</exception>
    public async Task<MemberRefusal?> RequestAsync(MemberRequest request, CancellationToken cancellation)
    {
        if (request.Joins.Length != 0 && await _site.FindAddressAsync(request.Joins, cancellation) is null)
            return MemberRefusal.NoAddress(request.Joins);

        MemberRefusal? refusal = null;
        var known = await ControlRecord.ChangeMembersAsync(
            record =>
            {
                (var next, refusal) = request.Fits(record) ? Decide(record, request) : (null, new("the members have changed meanwhile"));
                return next is null ? null : next with { Declined = request.DeclinedAfter(record) };
            },
            cancellation);
        if (known is null) return new("this gateway no longer owns the volume", MemberRefusalKind.NotOwner);
        if (refusal is not null) return refusal;

        if (request.BytesPerSecond is { } rate) _work.Heal.Pace.SetRate(rate);
        _wake.Writer.TryWrite(true);
        return null;
    }

    /// <summary>To be called after the record was changed by another way.</summary>
    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>Makes the changes that the record asks for, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        if (Peers.Record.IsJoint) _evacuation.Begin(written: false);
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                await StepAsync(cancellation);
            }
            catch (ControlPlaneException error)
            {
                // The present members stay in use until the record has been read again.
                _reason = $"the control plane does not answer: {error.Message}";
                Log.ControlFailed(_logger, _site.Options.Volume, error.Message);
            }

            await WaitAsync(Progress is null ? ReadEvery : Pause, cancellation);
        }
    }

    private (VolumeRecord? Next, MemberRefusal? Refusal) Decide(VolumeRecord record, MemberRequest request)
    {
        if (record.Layout is not null && !request.IsOfLayout) return (null, new("the layout of the volume decides on its members"));
        if (request.Cancels)
        {
            return record.IsJoint ? (record.Unchanged(), null)
                : record.WantedMembers is null ? (null, new MemberRefusal("the members are not being changed"))
                : (record with { WantedMembers = null, IsAutomatic = false }, null);
        }

        if (record.IsJoint || record.WantedMembers is not null) return (null, new("the members are already being changed"));

        var (members, refusal) = request.ApplyTo(record);
        if (members is null) return (null, refusal);

        // The change waits for a joining node before that counts.
        if (FindLostMajority(members, [.. request.JoiningIn(record)]) is not { } lost)
            return (record with { WantedMembers = members, IsAutomatic = request.Automatic is not null }, null);

        return (null, new($"{lost}. Bring the missing nodes back, or replace them first"));
    }

    // Null if enough of the members can commit entries. Otherwise the volume would stop as soon as they count.
    private string? FindLostMajority(IReadOnlyList<VolumeMember> members, params string[] assumedUp)
    {
        var missing = members.Where(member => !assumedUp.Contains(member.NodeId))
            .Select(member => (member.NodeId, State: StateOf(member.NodeId)))
            .Where(node => node.State is not ("up" or "full")).ToList();
        var needed = QuorumRule.Majority(members.Count);
        if (members.Count - missing.Count >= needed) return null;

        return $"the volume would stop: it would need {needed} of {string.Join(", ", members.Select(member => member.NodeId))}, "
            + $"but {string.Join(" and ", missing.Select(node => $"{node.NodeId} is {node.State}"))}";
    }

    private string StateOf(string node) =>
        Peers.Find(node) is { } peer ? NodeStandingView.StateOf(peer, _owner.ProgressOf(node), _owner.SinceReply(node)) : "down";

    private async Task StepAsync(CancellationToken cancellation)
    {
        if (await ControlRecord.ChangeMembersAsync(_ => null, cancellation) is not { } record)
        {
            _reason = "another gateway owns the volume";
            return;
        }

        await UseAsync(record, cancellation);
        if (record.IsJoint) await FinishAsync(record, cancellation);
        else if (record.WantedMembers is { } wanted) await LearnAsync(wanted, cancellation);
        else await DropLearnersAsync([]);
    }

    // Uses the members of the record for journal and slices, and removes nodes that are not among them.
    private async Task UseAsync(VolumeRecord record, CancellationToken cancellation)
    {
        var before = Peers.Record;
        if (record.ConfigGeneration == before.ConfigGeneration)
        {
            // The address of a storage node may have become known.
            if (await _site.ConnectStorageAsync(before, cancellation)) Use(before);
            return;
        }

        // Some members may have no link yet: a compare-and-set that was not answered may have succeeded.
        foreach (var member in record.AllMembers())
        {
            if (await _site.ConnectAsync(member.NodeId, cancellation) is null)
                throw new ControlPlaneException($"The address of {member.NodeId} is unknown.");
        }

        await _site.ConnectStorageAsync(record, cancellation);
        _isTaking = true;
        await _owner.AdoptAsync(record);
        Use(record);
        if (record.IsJoint && !before.IsJoint) _evacuation.Begin(written: true);
        if (before.IsJoint && !record.IsJoint) End(record);
        foreach (var left in before.AllNodes().Except(record.AllNodes())) await RetireAsync(left, before, record, cancellation);
        _isTaking = false;
        Adopted?.Invoke();
    }

    // A change of the layout alone takes no slice from a node and gives none, so it needs no comparison of inventories.
    private void Use(VolumeRecord record)
    {
        var before = Peers.Record;
        var known = record.AllMembers().SequenceEqual(before.AllMembers()) ? Peers.Holders.ToList() : [];
        Peers.Use(record);
        foreach (var peer in Peers.Holders.Except(record.Layout is null ? [] : known)) _work.Serve(peer);
    }

    private async Task LearnAsync(IReadOnlyList<VolumeMember> wanted, CancellationToken cancellation)
    {
        await DropLearnersAsync(wanted);
        var members = new List<VolumeMember>();
        _reason = "";
        foreach (var member in wanted)
        {
            if (await _site.ConnectAsync(member.NodeId, cancellation) is null)
            {
                _reason = $"the address of {member.NodeId} is unknown";
                return;
            }

            await _owner.AddLearnerAsync(member);
            var progress = _owner.ProgressOf(member.NodeId);
            members.Add(member with { Incarnation = progress.Incarnation });
            if (progress.Counts || progress.CaughtUp) continue;

            _reason = progress.LastReplyAt == 0
                ? DescribeSilent(member.NodeId)
                : $"{member.NodeId} has the journal up to {progress.MatchIndex} of {_owner.LastIndex}";
        }

        // A node may have failed since the request.
        if (_reason.Length == 0) _reason = FindLostMajority(members) ?? "";
        if (_reason.Length != 0) return;

        var joint = await ControlRecord.ChangeMembersAsync(
            found => found.IsJoint || found.WantedMembers is null ? null : found.ChangingTo(members), cancellation);
        if (joint is null) return;

        await UseAsync(joint, cancellation);
        Log.MembersChanging(_logger, _site.Options.Volume, string.Join(", ", members.Select(member => member.NodeId)));
        _wake.Writer.TryWrite(true);
    }

    private string DescribeSilent(string node) =>
        RecoveryEra.StartOf(Peers.Record.ConfigGeneration) > 0 && Peers.Find(node) is { JournalUp: true }
            ? $"{node} is not admitted: if it has a copy from before the recovery, stop it and move volumes/{Peers.Record.VolumeId} "
                + "out of its directory"
            : $"{node} does not answer";

    private async Task FinishAsync(VolumeRecord record, CancellationToken cancellation)
    {
        if (!_owner.MayEndChange) _reason = "an entry under both memberships is being committed";
        if (_owner.NeedsConfigEntry) await _append(record, cancellation);
        if (!_owner.MayEndChange) return;

        _evacuation.Continue();
        _reason = _evacuation.Reason;
        if (!_evacuation.IsDone) return;

        _reason = "the control record is being updated";
        var changed = await ControlRecord.ChangeMembersAsync(
            found => found.IsJoint && found.ConfigGeneration == record.ConfigGeneration ? found.Changed() : null,
            cancellation);
        if (changed is not null) await UseAsync(changed, cancellation);
    }

    private void End(VolumeRecord after)
    {
        _evacuation.End();
        Log.MembersChanged(_logger, _site.Options.Volume, string.Join(", ", after.Members.Select(member => member.NodeId)));
    }

    private async Task RetireAsync(string node, VolumeRecord before, VolumeRecord after, CancellationToken cancellation)
    {
        if (Peers.Find(node) is not { } peer) return;

        var left = before.AllMembers().FirstOrDefault(member => member.NodeId == node, new VolumeMember(node, peer.Incarnation));
        await _work.ForgetAsync(peer);
        await _retirement.NotifyAsync(after, left, peer, _work.Heal.Orphans, cancellation);
        await Peers.RemoveAsync(peer);
    }

    private async Task DropLearnersAsync(IReadOnlyList<VolumeMember> wanted)
    {
        foreach (var peer in Peers.All.Where(peer => peer.IsLearner))
        {
            if (wanted.Any(member => member.NodeId == peer.Node)) continue;
            if (!peer.IsStorage || _owner.IsLearner(peer.Node)) await _owner.RemoveLearnerAsync(peer.Node);
            if (!peer.IsStorage) await Peers.RemoveAsync(peer);
        }
    }

    private async Task WaitAsync(TimeSpan longest, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(longest, _site.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            await _wake.Reader.ReadAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The wait timed out.
        }
    }
}
