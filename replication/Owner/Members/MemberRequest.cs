using Gateway.Replication.Quorum;

namespace Gateway.Replication.Owner.Members;

/// <summary>A requested change of a volume's members.</summary>
public sealed record MemberRequest
{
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

    /// <summary>Returns the members after the requested change.</summary>
    /// <returns>Null and the reason when the change is not possible.</returns>
    internal (VolumeMember[]? Members, MemberRefusal? Refusal) ApplyTo(VolumeRecord record)
    {
        var members = record.Members.ToList();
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
}
