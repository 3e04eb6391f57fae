using System.Globalization;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Protocol.Lsarpc;

namespace Gateway.Smb.Pipes;

/// <summary>Maps between SIDs and names: users, groups, every other uid and gid by its number, and well-known SIDs.</summary>
/// <remarks>
/// A snapshot of the accounts. Immutable. Windows has one namespace for users and groups, and we have two. So a group can also be
/// called NAME-group, and is shown like that if its own name means something else.
/// </remarks>
/// <param name="groups">The gids by name.</param>
internal sealed class AccountNames(
    string domain, SidMap sids, IReadOnlyList<LocalAccount> accounts, IReadOnlyDictionary<string, uint> groups)
{
    private const string UserPrefix = "user-";
    private const string GroupPrefix = "group-";
    private const string GroupSuffix = "-group";

    private static readonly NamedSid[] WellKnown =
    [
        new("", WellKnownSids.Everyone, "Everyone", SidNameUse.WellKnownGroup),
        new("", WellKnownSids.CreatorOwner, "CREATOR OWNER", SidNameUse.WellKnownGroup),
        new("", WellKnownSids.CreatorGroup, "CREATOR GROUP", SidNameUse.WellKnownGroup),
        new("", WellKnownSids.OwnerRights, "OWNER RIGHTS", SidNameUse.WellKnownGroup),
        new("NT AUTHORITY", WellKnownSids.Network, "NETWORK", SidNameUse.WellKnownGroup),
        new("NT AUTHORITY", WellKnownSids.Interactive, "INTERACTIVE", SidNameUse.WellKnownGroup),
        new("NT AUTHORITY", WellKnownSids.Anonymous, "ANONYMOUS LOGON", SidNameUse.WellKnownGroup),
        new("NT AUTHORITY", WellKnownSids.AuthenticatedUsers, "Authenticated Users", SidNameUse.WellKnownGroup),
        new("NT AUTHORITY", WellKnownSids.LocalSystem, "SYSTEM", SidNameUse.WellKnownGroup),
        new("BUILTIN", WellKnownSids.Administrators, "Administrators", SidNameUse.Alias),
        new("BUILTIN", WellKnownSids.Users, "Users", SidNameUse.Alias),
        new("BUILTIN", WellKnownSids.Guests, "Guests", SidNameUse.Alias),
    ];

    /// <summary>Groups that exist on every Linux system. 100 is the default group of files (ADR 11).</summary>
    private static readonly (string Name, uint Gid)[] Groups = [("root-group", 0), ("users-group", 100)];

    private readonly ILookup<string, uint> _uids = accounts.ToLookup(user => user.Name, user => user.Uid, UserName.Comparer);
    private readonly ILookup<uint, string> _userNames = accounts.ToLookup(user => user.Uid, user => user.Name);
    private readonly ILookup<string, uint> _gids = groups.ToLookup(group => group.Key, group => group.Value, UserName.Comparer);
    private readonly ILookup<uint, string> _groupNames = groups.ToLookup(group => group.Value, group => group.Key);

    /// <summary>The name of the server.</summary>
    public string Domain => domain;

    public SidMap Sids => sids;

    /// <summary>The server's accounts, as samr lists them.</summary>
    public SamrDomain Own => field ??= SamrDomains.OfServer(this, accounts, groups.Values);

    public SamrDomain Builtin => field ??= SamrDomains.OfBuiltin(this);

    /// <summary>Null for an unknown SID.</summary>
    public NamedSid? Find(Sid sid)
    {
        if (sid.Equals(sids.Domain)) return OfDomain;
        if (sids.TryUser(sid, out var uid)) return OfUser(uid, sid);
        if (sids.TryGroup(sid, out var gid)) return OfGroup(gid, sid);
        return Array.Find(WellKnown, known => known.Sid.Equals(sid));
    }

    /// <summary>Looks up a name: plain, with a domain prefix, or as name@domain. Null if it is unknown.</summary>
    public NamedSid? Find(string name)
    {
        var (inDomain, account) = Split(name);
        var known = Array.Find(WellKnown, each =>
            Same(each.Name, account) && (inDomain.Length == 0 || Same(each.Domain, inDomain)));
        if (known is not null) return known;

        // A name may be an email address.
        if (inDomain.Length > 0 && !Same(inDomain, domain)) return FindAccount(name);
        if (account.Length == 0) return inDomain.Length == 0 ? null : OfDomain;

        // A user with the same name as the server takes precedence.
        return FindAccount(account) ?? (inDomain.Length == 0 && Same(account, domain) ? OfDomain : null);
    }

    private NamedSid OfDomain => new(domain, sids.Domain, "", SidNameUse.Domain);

    private NamedSid? FindAccount(string account) => SidOf(account) is { } sid ? Find(sid) : null;

    // The names that were valid before groups had names come first, so that a new group changes the meaning of none.
    private Sid? SidOf(string account)
    {
        if (_uids.Contains(account)) return sids.OfUser(_uids[account].First());
        if (Same(account, "root")) return sids.OfUser(0);
        if (TryNumber(account, UserPrefix, out var id)) return sids.OfUser(id);
        if (TryNumber(account, GroupPrefix, out id)) return sids.OfGroup(id);
        foreach (var (name, gid) in Groups)
        {
            if (Same(name, account)) return sids.OfGroup(gid);
        }

        var hasSuffix = account.EndsWith(GroupSuffix, StringComparison.OrdinalIgnoreCase);
        return SidOfGroup(account) ?? (hasSuffix ? SidOfGroup(account[..^GroupSuffix.Length]) : null);
    }

    // Earlier versions allowed groups that differ only by case. Those need their exact name.
    private Sid? SidOfGroup(string name) => groups.TryGetValue(name, out var gid) ? sids.OfGroup(gid)
        : _gids[name].ToList() is [var only] ? sids.OfGroup(only)
        : null;

    private NamedSid OfUser(uint uid, Sid sid) =>
        new(domain, sid, _userNames[uid].FirstOrDefault() ?? (uid == 0 ? "root" : Numbered(UserPrefix, uid)), SidNameUse.User);

    // The groups of a server outside a domain are aliases. Windows calls them local groups.
    private NamedSid OfGroup(uint gid, Sid sid)
    {
        var names = _groupNames[gid].SelectMany(name => new[] { name, name + GroupSuffix })
            .Concat(Groups.Where(group => group.Gid == gid).Select(group => group.Name));
        return new NamedSid(domain, sid, names.FirstOrDefault(LeadsBack) ?? Numbered(GroupPrefix, gid), SidNameUse.Alias);

        bool LeadsBack(string name) => !Array.Exists(WellKnown, known => Same(known.Name, name)) && sids.OfGroup(gid).Equals(SidOf(name));
    }

    private static (string Domain, string Account) Split(string name)
    {
        var backslash = name.IndexOf('\\', StringComparison.Ordinal);
        if (backslash >= 0) return (name[..backslash], name[(backslash + 1)..]);

        var at = name.LastIndexOf('@');
        return at > 0 ? (name[(at + 1)..], name[..at]) : ("", name);
    }

    private static bool Same(string left, string right) => UserName.Comparer.Equals(left, right);

    private static string Numbered(string prefix, uint id) => prefix + id.ToString(CultureInfo.InvariantCulture);

    private static bool TryNumber(string account, string prefix, out uint id)
    {
        id = 0;
        return account.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)
            && uint.TryParse(account.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out id);
    }
}

/// <summary>A SID and its name. For a domain, the name is empty.</summary>
internal sealed record NamedSid(string Domain, Sid Sid, string Name, SidNameUse Use)
{
    /// <summary>The SID of the domain: without the last part, which is the account's.</summary>
    public Sid DomainSid => Use == SidNameUse.Domain ? Sid : new Sid(Sid.Authority, Sid.SubAuthorities[..^1]);
}
