using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Recovery;

/// <summary>Plans how a volume continues with the nodes that the administrator has named (quorum-protocol.md §8.7).</summary>
/// <param name="before">Its last known record, if any.</param>
internal sealed class ForcedRecovery(string name, FoundVolume found, VolumeRecord? before, RecoveryRequest request)
{
    private const string Extract = "nasgate extract can still copy files from it";
    private const string ExtractWith = $"{Extract}, with those of the other nodes";

    public async Task<PlannedVolume> PlanAsync(CancellationToken cancellation)
    {
        var named = found.Copies.Where(copy => request.From.Contains(copy.Head.Node)).ToList();
        if (named.Count == 0) return Refuse($"{Names(request.From)} has no copy of it; copies are on {Names(found.Copies)}");

        // A machine names all its nodes, and those without a vote need not have heard of an earlier recovery.
        if (request.MachineName is not null && !named.TrueForAll(IsOfOldEra)) named.RemoveAll(IsOfOldEra);
        if (named.Exists(IsOfOldEra))
            return Refuse($"it has been recovered before, and continued without a copy that --from names; {Extract}");

        // A node that had left the volume is of use only if nothing else is left.
        if (named.Exists(copy => MemberOf(copy) is not null) && before!.ConfigGeneration >= found.Generation)
            named.RemoveAll(copy => MemberOf(copy) is null);
        var survivors = named.FindAll(copy => !copy.Head.IsIncomplete);
        if (survivors.Count == 0) return Refuse($"the copy on {Names(named)} is damaged, or was still being filled; {Extract}");

        var members = await MembersOfAsync(survivors, cancellation);
        if (!QuorumRule.HasEnoughData(members.Count, members.Count(member => !member.Witness)))
        {
            var witnesses = Names(members.Where(member => member.Witness).Select(member => member.NodeId));
            return Refuse($"{witnesses} is a witness, which has no file content: name a data node");
        }

        if (survivors.Find(IsUnknown) is { } unknown)
            return Refuse($"a volume is spread, and no record of it names the node in {unknown.Head.Node}; {ExtractWith}");

        return await PlanAsync(survivors, members, cancellation);
    }

    private async Task<PlannedVolume> PlanAsync(List<ISurveyedCopy> survivors, List<VolumeMember> members, CancellationToken cancellation)
    {
        var scan = found.Scan.Copy == survivors[0] ? found.Scan : await JournalScan.RunAsync(survivors[0], survivors, cancellation);
        var storage = found.Copies.Where(copy => !copy.Head.HasOtherName && before?.Layout?.Find(copy.Head.Node) is not null).ToList();
        if (await MissingSlices.FindAsync(scan, survivors, storage, cancellation) is not { } missing)
            return Refuse($"the journal on {survivors[0].Head.Node} is damaged, or its checkpoints are; {Extract}");

        // Without the layout, an owner would read no tray, and take the shards for strays.
        if (missing.HasTrays && before?.Layout is null) return Refuse($"it is spread, and no record has its layout; {ExtractWith}");

        var better = found.Copies.TakeWhile(copy => copy.Head.Last != survivors[0].Head.Last).ToList();
        var warnings = new List<string>();
        if (better.Count != 0) warnings.Add($"{Names(better)} has later changes, which will be missing. Consider naming it too.");
        if (missing.Bytes > 0 && before?.Layout is { } layout) warnings.AddRange(AdviseOnContent(layout, storage));

        return new PlannedVolume(name, found, RecoveryAction.Force, RecordOf(members))
        {
            Survivors = survivors,
            LastChange = scan.LastChange,
            MissingBytes = missing.Bytes,
            Warnings = warnings,
        };
    }

    private static string Names(IEnumerable<string> nodes) => VolumeDecision.Names(nodes);

    private static string Names(IEnumerable<ISurveyedCopy> copies) => Names(copies.Select(copy => copy.Head.Node));

    private PlannedVolume Refuse(string reason) => PlannedVolume.Refused(name, found, reason);

    private bool IsOfOldEra(ISurveyedCopy copy) =>
        !found.IsOfLatestEra(copy) || before is not null && RecoveryEra.IsBefore(copy.Head.Generation, before);

    // The rows of trays name the nodes. That the layout has a name proves nothing: every first machine has a node1.
    private bool IsUnknown(ISurveyedCopy copy) => before?.Layout is { } layout
        ? copy.Head.HasOtherName || layout.Find(copy.Head.Node) is null
        : copy.Head.HasOtherName && request.KeptNodes is not null;

    private IEnumerable<string> AdviseOnContent(VolumeLayout layout, List<ISurveyedCopy> storage)
    {
        var absent = layout.Nodes.Select(node => node.Name).Except(storage.Select(copy => copy.Head.Node)).ToList();
        if (absent.Count == 0) yield break;

        yield return $"It is spread, and that content needs copies or pieces from {Names(absent)}.";
        yield return request.IsMachine
            ? "If any of their disks is left, do not go on: first copy its node into this data directory, as a further nodeN."
            : "Start those that are left. nasgate verify then lists what is still missing.";
    }

    // The nodes of the other machines cannot return. Those of this one are on one host with the disks that are added later.
    private VolumeLayout Alone(VolumeLayout layout) => layout with
    {
        Nodes =
        [
            .. layout.Nodes.Select(node => request.KeptNodes!.Any(own => own.Name == node.Name)
                ? node with { Location = NodeAddress.OwnHost, State = IsFound(node) ? StorageState.Active : node.State }
                : node with { State = StorageState.Lost }),
        ],
    };

    private bool IsFound(StorageNode node) => found.Copies.Any(copy => copy.Head.Node == node.Name);

    // By incarnation, because the node of a machine may get the name of its directory.
    private VolumeMember? MemberOf(ISurveyedCopy copy) =>
        before?.AllMembers().Cast<VolumeMember?>().FirstOrDefault(member => member!.Value.Incarnation == copy.Head.Incarnation);

    private async Task<List<VolumeMember>> MembersOfAsync(List<ISurveyedCopy> survivors, CancellationToken cancellation)
    {
        var members = new List<VolumeMember>();
        foreach (var copy in survivors.OrderBy(copy => copy.Head.Node, StringComparer.Ordinal))
        {
            // Without a record, a node counts as a witness if it has no slices although the volume needs some.
            var isWitness = MemberOf(copy)?.Witness ?? (before?.Layout is null && await copy.ListSlicesAsync(cancellation) is null
                && await MissingSlices.FindAsync(found.Scan, [copy], [], cancellation) is not { Bytes: 0 });
            members.Add(new VolumeMember(copy.Head.Node, copy.Head.Incarnation) { Witness = isWitness });
        }

        return members;
    }

    private VolumeRecord RecordOf(List<VolumeMember> members)
    {
        var highest = Math.Max(Math.Max(found.Epoch, found.Generation), Math.Max(before?.Epoch ?? 0, before?.ConfigGeneration ?? 0));
        var lease = before?.LeaseMilliseconds ?? ReplicationOptions.DefaultLeaseMilliseconds;
        var fresh = VolumeRecord.Of(found.Id, members, "unknown", lease);
        var kept = before ?? fresh;
        return fresh with
        {
            Epoch = RecoveryEra.Next(highest),
            ConfigGeneration = RecoveryEra.Next(highest),
            RestoredBefore = kept.RestoredBefore,
            RestoredLastClass = kept.RestoredLastClass,
            IsAskedFor = kept.IsAskedFor,
            WantedMembers = kept.Layout is null ? WantedAfter(members) : null,
            Layout = kept.Layout is { } layout && request.IsMachine ? Alone(layout) : kept.Layout,
        };
    }

    // `up` creates its lost nodes again, so they can be filled at once. The nodes of other machines do not come back by themselves.
    private List<VolumeMember>? WantedAfter(List<VolumeMember> members)
    {
        var lost = before?.Members.ExceptBy(members.Select(member => member.NodeId), member => member.NodeId).ToList() ?? [];
        var isOwn = request.OwnsNodes && !request.IsMachine
            && members.Concat(lost).All(member => member.NodeId is ['n', 'o', 'd', 'e', >= '1' and <= '9']);
        var wanted = members.Concat(lost.Select(member => member with { Incarnation = 0 }));
        return isOwn && lost.Count > 0 ? [.. wanted.OrderBy(member => member.NodeId, StringComparer.Ordinal)] : null;
    }
}
