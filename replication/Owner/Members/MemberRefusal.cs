namespace Gateway.Replication.Owner.Members;

/// <summary>Why a change of a volume's members was refused.</summary>
/// <param name="Message">One line for the administrator.</param>
public sealed record MemberRefusal(string Message, MemberRefusalKind Kind = MemberRefusalKind.Conflict)
{
    internal static MemberRefusal NoAddress(string node) =>
        new($"the address of {node} is unknown: it has not registered yet, and no address was given", MemberRefusalKind.UnknownNode);
}

/// <summary>The causes of a <see cref="MemberRefusal"/> that callers can tell apart.</summary>
public enum MemberRefusalKind
{
    /// <summary>The current members, their state or a change in progress do not allow it.</summary>
    Conflict,

    /// <summary>The leaving node is not a member, or the address of the joining node is unknown.</summary>
    UnknownNode,

    /// <summary>The joining node is already a member.</summary>
    AlreadyMember,

    /// <summary>This gateway has lost the volume.</summary>
    NotOwner,
}
