using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Kerberos;
using Gateway.Protocol.Kerberos;

namespace Gateway.Identity.Users.Domains;

/// <summary>Decides who the holder of a genuine ticket is.</summary>
internal static class TicketUsers
{
    private static readonly TicketRefusal Foreign = new(LogonFailure.ForeignTicket, "is of another domain, and trusts are not supported");

    /// <param name="refusal">Set if there is no user. Its advice continues the name of the principal.</param>
    public static AuthenticatedUser? Find(GssTicket ticket, DomainSnapshot domain, UserSnapshot users, out TicketRefusal refusal)
    {
        var at = ticket.Principal.LastIndexOf('@');
        var logon = PacLogon.TryParse(ticket.Logon);
        if (ticket.Logon is not null && logon is null) return Refuse(LogonFailure.Malformed, "has an invalid PAC", out refusal);

        // Only Active Directory ignores the case of realms.
        refusal = Foreign;
        var comparison = domain.Ids is null ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
        if (at < 0 || !ticket.Principal[(at + 1)..].Equals(domain.Record.Realm, comparison)) return null;

        // In Active Directory, people can create accounts with names of their choice. So a name never stands in for a missing PAC.
        var user = domain.Ids is null ? FindOwn(ticket.Principal[..at], logon, users, out refusal)
            : logon is null ? Refuse(LogonFailure.Altered, "has a ticket without a signed PAC, so the groups are unknown", out refusal)
            : Of(logon, domain.Record, domain.Ids, out refusal);
        return user is not null && domain.Blocks(user)
            ? Refuse(LogonFailure.Disabled, "is blocked; see nasgate domain status", out refusal)
            : user;
    }

    /// <summary>The SIDs of the holder and the groups. None for a ticket of another domain.</summary>
    public static IEnumerable<Sid> ListSids(GssTicket ticket, DomainRecord record, Sid domain) =>
        ticket.Principal.EndsWith($"@{record.Realm}", StringComparison.OrdinalIgnoreCase)
        && PacLogon.TryParse(ticket.Logon) is { } logon && logon.DomainSid.Span.SequenceEqual(domain.ToBytes())
            ? [domain.With(logon.UserRid), domain.With(logon.PrimaryGroupRid), .. GroupsOf(logon, domain)]
            : [];

    private static AuthenticatedUser? FindOwn(string name, PacLogon? logon, UserSnapshot users, out TicketRefusal refusal)
    {
        // Linux mounts with the key of the machine.
        refusal = default;
        if (name.Split('/') is ["host" or "nfs" or "root", _]) return AuthenticatedUser.Anonymous;

        // Eve and eve are two principals. And a domain controller may give the computer eve$ a ticket as eve.
        if (users.Users.GetValueOrDefault(name) is not { } user || user.Name != name || (logon is not null && logon.Account != name))
            return Refuse(LogonFailure.UnknownUser, "has no user of exactly that name here; see nasgate user add", out refusal);

        return user.Disabled ? Refuse(LogonFailure.Disabled, "is disabled here", out refusal) : AuthenticatedUser.Of(user);
    }

    private static AuthenticatedUser? Of(PacLogon logon, DomainRecord record, DomainIds ids, out TicketRefusal refusal)
    {
        refusal = Foreign;
        if (!logon.DomainSid.Span.SequenceEqual(ids.Domain.ToBytes()) || logon.UserRid == 0) return null;
        if (logon.Account.Any(letter => char.IsControl(letter) || letter is '/' or '\\'))
            return Refuse(LogonFailure.Malformed, "has an invalid account name", out refusal);
        if (ids.IdOf(ids.Domain.With(logon.UserRid)) is not { } uid || ids.IdOf(ids.Domain.With(logon.PrimaryGroupRid)) is not { } gid)
            return Refuse(LogonFailure.UnknownUser, "or the primary group has a RID without id; see nasgate domain status", out refusal);

        // Omitting groups would lift the entries that deny access to them.
        var groups = GroupsOf(logon, ids.Domain).Distinct().ToList();
        if (groups.Count > Caller.GroupsMax) return Refuse(LogonFailure.Malformed, $"has more than {Caller.GroupsMax} groups", out refusal);

        return new AuthenticatedUser
        {
            Name = $@"{record.ShortName}\{logon.Account}",
            Uid = uid,
            Gid = gid,
            Groups = [.. groups.Select(ids.IdOf).OfType<uint>()],
            OtherSids = [.. groups.Where(sid => ids.IdOf(sid) is null)],
        };
    }

    // Only accounts of domains count: a ticket does not make anybody a member of Administrators here.
    private static IEnumerable<Sid> GroupsOf(PacLogon logon, Sid domain)
    {
        var extra = logon.ExtraSids.Select(bytes => Sid.TryParse(bytes, out var sid, out _) ? sid : WellKnownSids.Nobody);
        var local = Sid.TryParse(logon.ResourceDomainSid.Span, out var resources, out _) && resources.SubAuthorities.Length == 4
            ? logon.ResourceRids.Select(resources.With)
            : [];
        return logon.GroupRids.Select(domain.With).Concat(extra).Concat(local)
            .Where(sid => sid is { Authority: 5, SubAuthorities: [21, _, _, _, _] });
    }

    private static AuthenticatedUser? Refuse(LogonFailure cause, string advice, out TicketRefusal refusal)
    {
        refusal = new TicketRefusal(cause, advice);
        return null;
    }
}
