using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;

namespace Gateway.Recovery;

/// <summary>Plans how a volume continues with the nodes that the administrator has named (quorum-protocol.md §8.7).</summary>
/// <param name="before">Its last known record, if any.</param>
internal sealed class ForcedRecovery(string name, FoundVolume found, VolumeRecord? before, RecoveryRequest request)
{
    private const string Extract = "nasgate extract can still copy files from it";

    public async Task<PlannedVolume> PlanAsync(CancellationToken cancellation)
    {
        var named = found.Copies.Where(copy => request.From.Contains(copy.Head.Node)).ToList();
        if (named.Count == 0) return Refuse($"{Names(request.From)} has no copy of it; copies are on {Names(found.Copies)}");
        if (named.Exists(copy => !found.IsOfLatestEra(copy) || before is not null && RecoveryEra.IsBefore(copy.Head.Generation, before)))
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

        // The rows of its trays name the nodes.
        if (before?.Layout is { } layout && members.Exists(member => layout.Find(member.NodeId) is null))
            return Refuse($"it is spread, and its nodes would get other names; {Extract}, with those of the other nodes");

        return await PlanAsync(survivors, members, cancellation);
    }

    private async Task<PlannedVolume> PlanAsync(List<ISurveyedCopy> survivors, List<VolumeMember> members, CancellationToken cancellation)
    {
        var scan = found.Scan.Copy == survivors[0] ? found.Scan : await JournalScan.RunAsync(survivors[0], survivors, cancellation);
        if (await MissingSlices.CountBytesAsync(scan, survivors, cancellation) is not { } missing)
            return Refuse($"the journal on {survivors[0].Head.Node} is damaged, or its checkpoints are; {Extract}");

        var better = found.Copies.TakeWhile(copy => copy.Head.Last != survivors[0].Head.Last).ToList();
        var warnings = new List<string>();
        if (better.Count != 0) warnings.Add($"{Names(better)} has later changes, which will be missing. Consider naming it too.");
        if (before?.Layout is not null)
            warnings.Add("It is spread, so its content needs the other nodes too. nasgate verify then lists what is missing.");

        return new PlannedVolume(name, found, RecoveryAction.Force, RecordOf(members))
        {
            Survivors = survivors,
            LastChange = scan.LastChange,
            MissingBytes = before?.Layout is null ? missing : 0,
            Warnings = warnings,
        };
    }

    private static string Names(IEnumerable<string> nodes) => VolumeDecision.Names(nodes);

    private static string Names(IEnumerable<ISurveyedCopy> copies) => Names(copies.Select(copy => copy.Head.Node));

    private PlannedVolume Refuse(string reason) => PlannedVolume.Refused(name, found, reason);

    // By incarnation, because the node of a machine gets the name of its directory.
    private VolumeMember? MemberOf(ISurveyedCopy copy) =>
        before?.AllMembers().Cast<VolumeMember?>().FirstOrDefault(member => member!.Value.Incarnation == copy.Head.Incarnation);

    private async Task<List<VolumeMember>> MembersOfAsync(List<ISurveyedCopy> survivors, CancellationToken cancellation)
    {
        var members = new List<VolumeMember>();
        foreach (var copy in survivors.OrderBy(copy => copy.Head.Node, StringComparer.Ordinal))
        {
            // Without a record, a node counts as a witness if it has no slices although the volume needs some.
            var isWitness = MemberOf(copy)?.Witness ?? (await copy.ListSlicesAsync(cancellation) is null
                && await MissingSlices.CountBytesAsync(found.Scan, [copy], cancellation) is not 0);
            members.Add(new VolumeMember(copy.Head.Node, copy.Head.Incarnation) { Witness = isWitness });
        }

        return members;
    }

    private VolumeRecord RecordOf(List<VolumeMember> members)
    {
        var highest = Math.Max(Math.Max(found.Epoch, found.Generation), Math.Max(before?.Epoch ?? 0, before?.ConfigGeneration ?? 0));
        var lease = before?.LeaseMilliseconds ?? ReplicationOptions.DefaultLeaseMilliseconds;
        return VolumeRecord.Of(found.Id, members, "unknown", lease) with
        {
            Epoch = RecoveryEra.Next(highest),
            ConfigGeneration = RecoveryEra.Next(highest),
            IsAskedFor = before?.IsAskedFor ?? false,
            WantedMembers = before?.Layout is null ? WantedAfter(members) : null,
            Layout = before?.Layout,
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
