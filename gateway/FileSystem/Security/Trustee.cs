namespace Gateway.FileSystem.Security;

/// <summary>A user, a group or everyone: whom an entry of a list of permissions is for.</summary>
/// <param name="Id">The uid or gid; 0 for everyone.</param>
internal readonly record struct Trustee(TrusteeKind Kind, uint Id)
{
    public static Trustee Everyone => new(TrusteeKind.Everyone, 0);

    /// <summary>Guests over SMB, and the callers that an export squashes.</summary>
    public static Trustee Guests => User(Caller.Nobody);

    public static Trustee User(uint uid) => new(TrusteeKind.User, uid);

    public static Trustee Group(uint gid) => new(TrusteeKind.Group, gid);

    /// <summary>Null for a SID that has no numeric id.</summary>
    public static Trustee? Of(Sid sid, SidMap sids) => sid.Equals(WellKnownSids.Everyone) ? Everyone
        : sids.TryUser(sid, out var uid) ? User(uid)
        : sids.TryGroup(sid, out var gid) ? Group(gid)
        : null;

    public Sid ToSid(SidMap sids) => Kind switch
    {
        TrusteeKind.User => sids.OfUser(Id),
        TrusteeKind.Group => sids.OfGroup(Id),
        _ => WellKnownSids.Everyone,
    };
}

/// <summary>The numbers are stored.</summary>
internal enum TrusteeKind : byte
{
    User = 0,
    Group = 1,
    Everyone = 2,
}
