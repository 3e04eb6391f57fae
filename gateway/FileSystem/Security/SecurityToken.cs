namespace Gateway.FileSystem.Security;

/// <summary>The identity of a session for access checks (MS-DTYP 2.5.2). Created once per session; immutable.</summary>
public sealed class SecurityToken
{
    /// <summary>What <see cref="ManagesPermissions"/> grants on every inode.</summary>
    public const AccessMask ManagingRights =
        AccessMask.ReadControl | AccessMask.WriteDacl | AccessMask.WriteOwner | AccessMask.ReadAttributes | AccessMask.Synchronize;

    private readonly Caller _member;
    private SecurityToken? _bypassing;
    private SecurityToken? _passing;

    public SecurityToken(Caller caller, SidMap sids, bool isAnonymous = false)
    {
        Caller = caller;
        Sids = sids;
        IsAnonymous = isAnonymous;
        User = isAnonymous ? WellKnownSids.Anonymous : sids.OfUser(caller.Uid);
        PrimaryGroup = sids.OfGroup(caller.Gid);
        // Guests own files and are named in POSIX ACLs by their uid.
        _member = isAnonymous ? new Caller(caller.Uid, caller.Gid) : caller;
    }

    public Caller Caller { get; }

    /// <summary>Maps the volume's users and groups to SIDs.</summary>
    public SidMap Sids { get; }

    public Sid User { get; }

    public Sid PrimaryGroup { get; }

    /// <summary>For a caller without an SMB session. The uid of nobody counts as anonymous.</summary>
    public static SecurityToken Of(Caller caller, SidMap sids) => new(caller, sids, caller.Uid == Caller.Nobody);

    public bool IsAnonymous { get; }

    /// <summary>User 0: may take ownership, read and write every security descriptor, and do everything else.</summary>
    public bool IsAdministrator => Caller.IsRoot && !IsAnonymous;

    /// <summary>In BUILTIN\Administrators: may read and change every list and owner. The lists still decide about content.</summary>
    public bool ManagesPermissions => (Caller.IsRoot || Caller.ManagesPermissions) && !IsAnonymous;

    /// <summary>No directory is checked for the right to traverse it.</summary>
    public bool PassesAll { get => field || IsAdministrator; private init; }

    /// <summary>Descriptors are not checked for the right to traverse directories (SeChangeNotifyPrivilege of Windows).</summary>
    public bool BypassesTraversal { get; private init; }

    /// <summary>Set if opens may only add files.</summary>
    internal DropBox? DropBox { get; private init; }

    /// <summary>The same user with a new <see cref="DropBox"/>.</summary>
    internal SecurityToken WithDropBox() => new(Caller, Sids, IsAnonymous) { BypassesTraversal = BypassesTraversal, DropBox = new() };

    /// <summary>The same user with <see cref="BypassesTraversal"/>.</summary>
    public SecurityToken WithTraversalBypass() => _bypassing ??= new SecurityToken(Caller, Sids, IsAnonymous) { BypassesTraversal = true };

    /// <summary>
    /// The token with which an existing inode is opened. An administrator passes closed directories only to reach permissions: they
    /// protect the content below them, whatever its own ACL says.
    /// </summary>
    public SecurityToken ToOpen(AccessMask wanted) => Caller.ManagesPermissions && !IsAnonymous && (wanted & ~ManagingRights) == 0
        ? _passing ??= new SecurityToken(Caller, Sids) { PassesAll = true }
        : this;

    /// <summary>Whether the token is that user or in that group.</summary>
    public bool Contains(Sid sid) => Sids.Names(sid, _member) || (!Caller.MustBeNamed && IsImplied(sid))
        || (ManagesPermissions && sid.Equals(WellKnownSids.Administrators));

    /// <summary>Whether an entry is for the token. What is denied to everyone is also denied to a caller who must be named.</summary>
    public bool Matches(AccessControlEntry entry) => Contains(entry.Sid) || (Caller.MustBeNamed && entry.Denies && IsImplied(entry.Sid));

    private bool IsImplied(Sid sid) => sid.Equals(WellKnownSids.Everyone) || sid.Equals(WellKnownSids.Network)
        || (IsAnonymous ? sid.Equals(User) : sid.Equals(WellKnownSids.AuthenticatedUsers) || sid.Equals(WellKnownSids.Users));
}
