using System.Globalization;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Quorum;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Applies a <see cref="LayoutRequest"/> to a record, or says why that is not possible.</summary>
/// <param name="locate">The default location of a node.</param>
/// <param name="survey">What is known of the nodes of a layout.</param>
public sealed class LayoutRules(Func<string, string> locate, Func<VolumeLayout, NodeMap> survey)
{
    private const int VotersUsual = 3;

    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    /// <summary>The word for one failure domain of the volume.</summary>
    public static string NameOf(FailureDomain domain) => domain switch
    {
        FailureDomain.Host => "host",
        FailureDomain.Disk => "disk",
        _ => "node",
    };

    public (VolumeLayout? Layout, MemberRefusal? Refusal) Apply(VolumeRecord record, LayoutRequest request)
    {
        if ((CheckValues(request) ?? (record.Layout is null ? CheckFirst(record) : null)) is { } invalid) return (null, new(invalid));

        var before = record.Layout ?? First(record);
        if (request.Leaves.FirstOrDefault(leaves => before.Find(leaves.Node) is null).Node is { } unknown)
            return (null, new($"{unknown} is not a node of the volume", MemberRefusalKind.UnknownNode));
        if (request.Cancels && !before.Nodes.Any(IsGoing)) return (null, new("no node is being drained or removed"));
        if (ClassRules.Check(before, request) is { } limit) return (null, new(limit));

        var layout = ClassRules.Apply(ChangeNodes(before, request), request);
        layout = layout with { Voters = request.Voters ?? FindVoters(layout, request) };
        return CheckResult(layout, request) is { } conflict ? (null, new(conflict)) : (layout, null);
    }

    private static bool IsGoing(StorageNode node) => node.State is StorageState.Draining or StorageState.Leaving;

    private static string? CheckValues(LayoutRequest request)
    {
        if (request.Protection is { IsValid: false }) return $"a protection is {Protection.Syntax}";
        if (request.ColdAfter?.TotalSeconds is < 0 or > VolumeLayout.ColdAfterSecondsMax) return "content is cold after at most ten years";
        if (request.Voters is not (null or 1 or 3 or 5 or 7)) return "a volume has 1, 3, 5 or 7 voters";

        return request.Joins.Select(CheckNode).FirstOrDefault(problem => problem is not null);
    }

    private static string? CheckNode(JoiningNode node) =>
        System.Text.Encoding.UTF8.GetByteCount(node.Name) is 0 or > SystemRows.NodeBytesMax ? $"'{node.Name}' is not a valid node name"
        : node.Location is { } location && !StorageNode.IsLocation(location) ? $"a location is {StorageNode.LocationSyntax}"
        : node.Weight is not (null or >= StorageNode.WeightMin and <= StorageNode.WeightMax) ? "a weight is from 0.01 to 100"
        : null;

    private static string? CheckFirst(VolumeRecord record)
    {
        if (record.IsJoint || record.WantedMembers is not null) return "the members are being changed: try again when that has ended";

        return record.Members.FirstOrDefault(member => member.Witness).NodeId is { } witness
            ? $"{witness} is a witness, and a volume with a witness cannot be spread: replace it with a data node first"
            : null;
    }

    private static Protection FindStrongest(VolumeLayout layout) =>
        layout.Classes.Select(own => own.Protection).Prepend(layout.Protection).MaxBy(protection => protection.Spares);

    // Content that survives a loss is of no use without its journal. The third voter may have to wait for its node.
    private static int FindVoters(VolumeLayout layout, LayoutRequest request) =>
        (request.Protection is not null || request.Joins.Count > 0) && FindStrongest(layout).Spares > 0
            ? Math.Max(layout.Voters, VotersUsual)
            : layout.Voters;

    // Either alone would look safer than it is.
    private static string? CheckSingle(VolumeLayout layout, LayoutRequest request)
    {
        var strongest = FindStrongest(layout);
        if (request.Voters != 1)
        {
            return layout.Voters > 1 && (request.Protection?.Spares == 0 || (request.Voters is not null && strongest.Spares == 0))
                ? "one copy would not survive the loss of a node: use 2 or more, or also ask for 1 voter"
                : null;
        }

        const string Risk = "one voter would not survive the loss of its node";
        return strongest.Spares == 0 ? null
            : layout.Protection.Spares > 0 || request.Protection?.Spares > 0 ? $"{Risk}: use 3 or more, or also ask for protection 1"
            : $"{Risk}, and a directory has protection {strongest}: first let it inherit that of the volume";
    }

    private static string? CheckFit(NodeMap map, Protection protection, string count)
    {
        var (unit, perDomain) = (NameOf(map.Domain), Math.Max(1, protection.Spares));
        if (map.Places(perDomain) >= protection.Width) return null;

        var needs = protection.IsCoded ? $"{protection} needs" : $"{protection} copies need";
        return map.DomainSizes.All(size => size == 1)
            ? $"{needs} {protection.Width} {unit}s, and the volume {count} {map.DomainSizes.Count}"
            : $"{needs} {protection.Width} nodes. Only {perDomain} on each {unit} count, so the volume {count} {map.Places(perDomain)}";
    }

    private static string? CheckLeaving(NodeMap map, Protection protection, List<string> going)
    {
        var (bytes, free) = (going.Sum(node => map[node].UsedBytes), map.Nodes.Where(node => node.Stays).Sum(node => node.FreeBytes));

        // Nodes that have not reported yet may have the space.
        var isKnown = map.Nodes.All(node => !node.Stays || node.Answers);
        var problem = map.Places(int.MaxValue) < protection.Width ? CheckFit(map, protection, "would have")
            : bytes > free && isKnown ? $"{Size(bytes)} need other {NameOf(map.Domain)}s, which have {Size(free)}"
            : null;
        return problem is null ? null : $"{string.Join(" and ", going)} cannot leave: {problem}";
    }

    private static string Size(long bytes)
    {
        var unit = Math.Min(Units.Length - 1, (int)long.Log2(bytes) / 10);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unit):0.0} {Units[unit]}");
    }

    private VolumeLayout First(VolumeRecord record) => new()
    {
        Protection = Protection.Copies(Math.Min(record.Members.Count, Protection.CopiesMax)),
        Voters = record.Members.Count,
        LastClass = record.RestoredLastClass,
        Nodes = [.. record.Members.Select(member => new StorageNode(member.NodeId, locate(member.NodeId)))],
    };

    private VolumeLayout ChangeNodes(VolumeLayout layout, LayoutRequest request)
    {
        foreach (var node in request.Cancels ? layout.Nodes.Where(IsGoing) : [])
            layout = layout.With(node with { State = StorageState.Active });
        foreach (var (name, location, weight) in request.Joins)
        {
            var known = layout.Find(name) ?? new StorageNode(name, location ?? locate(name));
            layout = layout.With(
                known with { Location = location ?? known.Location, Weight = weight ?? known.Weight, State = StorageState.Active });
        }

        // A lost node stays lost: a drain would wait for it to answer.
        foreach (var (name, state) in request.Leaves)
        {
            if (layout.Find(name) is { State: not StorageState.Lost } node) layout = layout.With(node with { State = state });
        }

        return layout;
    }

    private string? CheckResult(VolumeLayout layout, LayoutRequest request)
    {
        if (layout.Nodes.Count > VolumeLayout.NodesMax) return $"a volume has at most {VolumeLayout.NodesMax} nodes";
        if (CheckSingle(layout, request) is { } risk) return risk;

        var map = survey(layout);
        var active = map.Places(int.MaxValue);
        if (active == 0) return "no node would be left";
        if (request.Voters > active) return $"{request.Voters} voters need as many nodes, and the volume has {active}";
        if (request.Protection is { } protection && CheckFit(map, protection, "has") is { } misfit) return misfit;

        var going = request.Leaves.Select(leaves => leaves.Node).Where(node => IsGoing(layout.Find(node)!)).ToList();
        return going.Count == 0 ? null : CheckLeaving(map, layout.FindWidest(), going);
    }
}
