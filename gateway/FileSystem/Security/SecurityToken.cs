namespace Gateway.FileSystem.Security;

/// <summary>The identity of a session for access checks (MS-DTYP 2.5.2). Created once per session; immutable.</summary>
public sealed class SecurityToken
{
    private readonly HashSet<Sid> _all;
    private SecurityToken? _bypassing;

    public SecurityToken(Caller caller, SidMap sids, bool isAnonymous = false)
    {
        Caller = caller;
        Sids = sids;
        IsAnonymous = isAnonymous;
        User = isAnonymous ? WellKnownSids.Anonymous : sids.OfUser(caller.Uid);
        PrimaryGroup = sids.OfGroup(caller.Gid);
        List<Sid> groups = [PrimaryGroup, WellKnownSids.Everyone, WellKnownSids.Network];
        if (!isAnonymous)
        {
            groups.AddRange([WellKnownSids.AuthenticatedUsers, WellKnownSids.Users]);
            foreach (var gid in caller.Groups.Span) groups.Add(sids.OfGroup(gid));
        }

        if (IsAdministrator) groups.Add(WellKnownSids.Administrators);
        Groups = groups;

        // Guests own files and are named in POSIX ACLs by their uid.
        _all = [User, sids.OfUser(caller.Uid), .. groups];
    }

    public Caller Caller { get; }

    /// <summary>Maps the volume's users and groups to SIDs.</summary>
    public SidMap Sids { get; }

    public Sid User { get; }

    public Sid PrimaryGroup { get; }

    /// <summary>The user's groups, including the well-known ones.</summary>
    public IReadOnlyList<Sid> Groups { get; }

    /// <summary>For a caller without an SMB session. The uid of nobody counts as anonymous.</summary>
    public static SecurityToken Of(Caller caller, SidMap sids) => new(caller, sids, caller.Uid == Caller.Nobody);

    public bool IsAnonymous { get; }

    /// <summary>User 0: may take ownership, read and write every security descriptor, and do everything else.</summary>
    public bool IsAdministrator => Caller.IsRoot && !IsAnonymous;

    /// <summary>Descriptors are not checked for the right to traverse directories (SeChangeNotifyPrivilege of Windows).</summary>
    public bool BypassesTraversal { get; private init; }

    /// <summary>The same user with <see cref="BypassesTraversal"/>.</summary>
    public SecurityToken WithTraversalBypass() => _bypassing ??= new SecurityToken(Caller, Sids, IsAnonymous) { BypassesTraversal = true };

    /// <summary>Whether the token is that user or in that group.</summary>
    public bool Contains(Sid sid) => _all.Contains(sid);
}
