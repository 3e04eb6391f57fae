using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;

namespace Gateway.Identity.Users;

/// <summary>A user who has logged on.</summary>
internal sealed record AuthenticatedUser
{
    /// <summary>An anonymous client. The protocol servers decide what it may do.</summary>
    public static readonly AuthenticatedUser Anonymous = new()
    {
        Name = "",
        Uid = Caller.Nobody,
        Gid = Caller.Nobody,
        Groups = [],
        IsAnonymous = true,
    };

    /// <summary>The name that clients without an account send, unless a user has it.</summary>
    public const string GuestName = "guest";

    /// <summary>An anonymous client that has sent <see cref="GuestName"/>.</summary>
    public static readonly AuthenticatedUser Guest = Anonymous with { IsGuest = true };

    /// <summary>The name as it is stored, not as the client wrote it.</summary>
    public required string Name { get; init; }

    public required uint Uid { get; init; }

    public required uint Gid { get; init; }

    public required IReadOnlyList<uint> Groups { get; init; }

    /// <summary>The groups of a ticket that have no gid, such as those of other domains.</summary>
    public IReadOnlyList<Sid> OtherSids { get; init; } = [];

    /// <summary>When a logon by ticket ends; null for other logons.</summary>
    public DateTimeOffset? TicketEnd { get; init; }

    public bool HasTicket => TicketEnd is not null;

    /// <summary>An account of Active Directory. Its name is like <c>CORP\ann</c>, and it has no <see cref="UserRecord"/>.</summary>
    public bool IsOfDomain => Name.Contains('\\', StringComparison.Ordinal);

    /// <summary>The name without its domain.</summary>
    public string AccountName => AccountLookup.WithoutDomain(Name);

    public bool IsAnonymous { get; init; }

    public bool IsGuest { get; init; }

    /// <summary>The domain has said that the account is disabled or has expired.</summary>
    public bool IsDisabled { get; init; }

    /// <inheritdoc cref="Caller.ManagesPermissions"/>
    public bool ManagesPermissions { get; init; }

    /// <inheritdoc cref="Caller.MustBeNamed"/>
    public bool MustBeNamed { get; init; }

    /// <summary>The stored secret at the time of the logon. It shows whether the password has been changed since.</summary>
    public ReadOnlyMemory<byte> Secret { get; init; }

    public static AuthenticatedUser Of(UserRecord user) =>
        new() { Name = user.Name, Uid = user.Uid, Gid = user.Gid, Groups = user.Groups, Secret = user.Secret };

    /// <summary>Only an account of a domain can be renamed.</summary>
    public bool IsSameAccount(AuthenticatedUser other) =>
        (Uid, IsAnonymous, IsOfDomain) == (other.Uid, other.IsAnonymous, other.IsOfDomain) && (IsOfDomain || Name == other.Name);

    /// <summary>The identity for the access checks of a volume. Uid 0 is the volume's administrator.</summary>
    public SecurityToken ToToken(SidMap sids) => new(ToCaller(), sids, IsAnonymous);

    public Caller ToCaller() => new(Uid, Gid, Groups.ToArray())
    {
        OtherSids = OtherSids.Count == 0 ? null : [.. OtherSids.Select(sid => sid.ToBytes())],
        ManagesPermissions = ManagesPermissions,
        MustBeNamed = MustBeNamed,
    };

    /// <summary>Returns the same object if it has these groups, in whatever order.</summary>
    public AuthenticatedUser WithGroups(uint gid, IReadOnlyList<uint> groups, IReadOnlyList<Sid> otherSids) =>
        gid == Gid && Groups.Append(Gid).ToHashSet().SetEquals(groups.Append(gid)) && OtherSids.ToHashSet().SetEquals(otherSids)
            ? this
            : this with { Gid = gid, Groups = groups, OtherSids = otherSids };

    /// <summary>The same, with a gid in place of each SID that has one.</summary>
    public AuthenticatedUser WithGroups(uint gid, IReadOnlyList<uint> groups, IReadOnlyList<Sid> sids, DomainIds ids) =>
        WithGroups(gid, [.. groups.Union(sids.Select(ids.IdOf).OfType<uint>())], [.. sids.Where(sid => ids.IdOf(sid) is null)]);
}
