using Gateway.Replication.Quorum;

namespace Gateway.Replication.Owner.Members;

/// <summary>A requested change of a volume's members.</summary>
public sealed record MemberRequest
{
    private const int DeclinedMax = 128;

    /// <summary>The node that joins; empty for none.</summary>
    public string Joins { get; init; } = "";

    /// <summary>The joining node becomes a witness: it takes no slices.</summary>
    public bool Witness { get; init; }

    /// <summary>The node that leaves; empty for none.</summary>
    public string Leaves { get; init; } = "";

    /// <summary>Cancels the change that is in progress instead of starting one.</summary>
    public bool Cancels { get; init; }

    /// <summary>New rate of heal; null to keep the present one.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>Keeps automatic changes from undoing this request: see <see cref="VolumeRecord.Declined"/>.</summary>
    public bool IsBinding { get; init; }

    /// <summary>Makes this an automatic request. Null for that of an administrator.</summary>
    public AutomaticChange? Automatic { get; init; }

    /// <summary>The request follows from the layout. No other changes the members of a volume that has one.</summary>
    internal bool IsOfLayout { get; init; }

    /// <summary>The nodes that the request would add to the record.</summary>
    internal IEnumerable<string> JoiningIn(VolumeRecord record) => Automatic is null ? [Joins] : NewIn(record, Automatic.Members);

    /// <summary>False if an automatic request was decided on a record that has changed since.</summary>
    internal bool Fits(VolumeRecord record) => Automatic is null || (Automatic.Generation == record.ConfigGeneration
        && (Cancels ? record.IsAutomatic : !JoiningIn(record).Intersect(record.Declined ?? []).Any()));

    /// <summary>Returns <see cref="VolumeRecord.Declined"/> after this request.</summary>
    internal IReadOnlyList<string>? DeclinedAfter(VolumeRecord record)
    {
        if (!IsBinding) return record.Declined;

        var declines = Cancels ? NewIn(record, record.NewMembers ?? record.WantedMembers ?? []) : [Leaves];
        string[] all = [.. (record.Declined ?? []).Union(declines).Except([Joins, ""]).TakeLast(DeclinedMax)];
        return all.Length == 0 ? null : all;
    }

    /// <summary>Returns the members after the requested change.</summary>
    /// <returns>Null and the reason when the change is not possible.</returns>
    internal (VolumeMember[]? Members, MemberRefusal? Refusal) ApplyTo(VolumeRecord record)
    {
        var members = (Automatic?.Members ?? record.Members).ToList();
        if (Leaves.Length != 0 && members.RemoveAll(member => member.NodeId == Leaves) == 0)
            return (null, new($"{Leaves} is not a member", MemberRefusalKind.UnknownNode));
        if (Joins.Length != 0)
        {
            if (record.Members.Any(member => member.NodeId == Joins))
                return (null, new($"{Joins} is already a member", MemberRefusalKind.AlreadyMember));
            members.Add(new VolumeMember(Joins, 0) { Witness = Witness });
        }

        if (members.Count is 0 or > QuorumRule.MembersMax)
            return (null, new($"a volume has 1 to {QuorumRule.MembersMax} members"));
        if (!QuorumRule.HasEnoughData(members.Count, members.Count(member => !member.Witness)))
            return (null, new("too many members would be witnesses to tolerate the loss of data nodes"));

        return (members.ToArray(), null);
    }

    private static IEnumerable<string> NewIn(VolumeRecord record, IEnumerable<VolumeMember> members) =>
        members.Select(member => member.NodeId).Except(record.Members.Select(member => member.NodeId));
}

/// <summary>A change of members that a gateway has decided on by itself.</summary>
/// <param name="Generation">The generation of the record on which the decision is based.</param>
/// <param name="Members">All members after the change. Ignored when the request cancels.</param>
public sealed record AutomaticChange(ulong Generation, IReadOnlyList<VolumeMember> Members);
