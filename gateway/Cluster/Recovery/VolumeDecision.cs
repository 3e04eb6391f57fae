using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Recovery;

/// <summary>Decides whether the record of a volume can be rebuilt without a loss (quorum-protocol.md §8.6).</summary>
/// <param name="present">Its record in the control plane, if any.</param>
/// <param name="newest">Its record of the highest generation from any source, if any.</param>
internal sealed class VolumeDecision(string name, FoundVolume found, VolumeRecord? present, VolumeRecord? newest)
{
    /// <summary>Null if the nodes know of a later change of the members than any record.</summary>
    private readonly VolumeRecord? _current = newest?.ConfigGeneration >= found.Generation ? newest : null;

    public async Task<PlannedVolume> RunAsync(RecoveryRequest request, CancellationToken cancellation)
    {
        if (found.Copies.Any(copy => copy.Head.HasOwner))
            return PlannedVolume.Refused(name, found, "a gateway is still serving it: stop all gateways first");
        if (!request.IsMachine && _current is { } record && record.IsHeldByMajorities(Intact().Contains))
            return WithMajority(record) with { Warnings = NameMissingDisks(request) is { } missing ? [$"{missing}."] : [] };

        var isChosen = request.Volume is null || request.Volume == name || RecoveryRequest.IsIdOf(found.Id, request.Volume);
        return request.From.Count > 0 && isChosen
            ? await new ForcedRecovery(name, found, newest, request).PlanAsync(cancellation)
            : PlannedVolume.Refused(name, found, Advice(request));
    }

    public static string Names(IEnumerable<string> nodes) => string.Join(", ", nodes.Order(StringComparer.Ordinal).DefaultIfEmpty("none"));

    private List<string> Intact() =>
    [
        .. found.Copies.Select(copy => copy.Head)
            .Where(copy => copy is { IsIncomplete: false, HasOtherName: false, HasDiverged: false } && IsMember(copy))
            .Select(copy => copy.Node),
    ];

    private bool IsMember(CopyHead copy) =>
        _current!.AllMembers().Any(member => member.NodeId == copy.Node && member.Incarnation == copy.Incarnation);

    // The generation is not raised. So nodes that know of a later change of the members still refuse the record.
    private PlannedVolume WithMajority(VolumeRecord record)
    {
        var isCurrent = present is not null && present.ConfigGeneration == record.ConfigGeneration && present.Epoch >= found.Epoch;
        var next = isCurrent ? present : record with { Epoch = Math.Max(record.Epoch, found.Epoch), OwnerId = 0 };
        var action = isCurrent ? RecoveryAction.Keep : RecoveryAction.Rebuild;
        return new PlannedVolume(name, found, action, next) { LastChange = found.Scan.LastChange };
    }

    // Null unless a single machine lacks nodes of a spread volume.
    private string? NameMissingDisks(RecoveryRequest request)
    {
        var missing = (newest?.Layout?.Nodes ?? []).Where(node => node.State != StorageState.Lost).Select(node => node.Name)
            .Except(found.Copies.Select(copy => copy.Head.Node)).ToList();
        return request.OwnsNodes && missing.Count > 0
            ? $"Missing nodes: {Names(missing)}. Name all added disks with --disk; each has a directory nasgate-nodeN"
            : null;
    }

    private string Advice(RecoveryRequest request)
    {
        var latest = found.Copies.Where(copy => copy.Head.Generation == found.Generation).Select(copy => copy.Head.Node).ToList();
        var option = $"--from {request.MachineName ?? string.Join(',', latest.Order(StringComparer.Ordinal))}";
        if (request.IsMachine)
        {
            return "this is one machine of a cluster. While the others work, remove it there and join again instead. "
                + $"Only if they are permanently lost, continue alone: {option}. If more machines are left, name them all";
        }

        if (_current is null)
        {
            return $"its nodes have no record of its members. {(NameMissingDisks(request) is { } missing ? $"{missing}. " : "")}"
                + $"If it has no other nodes than {Names(latest)}, or those are lost: {option}";
        }

        var remedy = NameMissingDisks(request) ?? "Start the other nodes";
        return $"it needs intact copies on a majority of {Names(_current.AllMembers().Select(member => member.NodeId))}, "
            + $"but has them on {Names(Intact())}. {remedy}. If they are permanently lost: {option}";
    }
}
