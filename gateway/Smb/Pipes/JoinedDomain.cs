using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Lsarpc;

namespace Gateway.Smb.Pipes;

/// <summary>The Active Directory domain that the server is a member of, as the pipes show it.</summary>
/// <param name="Name">The NetBIOS name.</param>
internal sealed record JoinedDomain(string Name, string DnsName, DomainIds Ids, IDomainAccounts Accounts)
{
    private NamedSid Itself => new(Name, Ids.Domain, "", SidNameUse.Domain);

    public static JoinedDomain? Of(KnownDomain domain) =>
        domain is { Accounts: { } accounts, Newest: { Keytab: not null, Ids: { } ids, Record: var record } }
            ? new(record.ShortName!, record.Realm.ToLowerInvariant(), ids, accounts)
            : null;

    /// <summary>Fills the gaps of <paramref name="found"/>, as far as the names are cached or a domain controller answers soon.</summary>
    public async ValueTask CompleteAsync(Sid[] sids, NamedSid?[] found, CancellationToken cancellation)
    {
        var ids = sids.Select(Ids.IdOf).OfType<uint>().ToHashSet();
        var known = (await Accounts.FindAsync(ids, cancellation)).Select(Describe).Append(Itself).ToLookup(one => one?.Sid);
        for (var at = 0; at < sids.Length; at++) found[at] ??= known[sids[at]].FirstOrDefault();
    }

    /// <summary>The same for names. One without a domain is the domain's if the server has no such account (MS-LSAT 3.1.4.5).</summary>
    public async ValueTask CompleteAsync(IReadOnlyList<string> names, NamedSid?[] found, CancellationToken cancellation)
    {
        try
        {
            for (var at = 0; at < names.Count; at++)
                found[at] ??= IsItself(names[at].TrimEnd('\\')) ? Itself : Describe(await Accounts.FindAsync(names[at], cancellation));
        }
        catch (DomainUnavailableException)
        {
            // The remaining names are reported as not mapped. Each would wait again.
        }
    }

    private bool IsItself(string name) => UserName.Comparer.Equals(name, Name) || UserName.Comparer.Equals(name, DnsName);

    private NamedSid? Describe(DomainAccount? account) => account is not null && Ids.SidOf(account.Id) is { } sid
        ? new(Name, sid, AccountLookup.WithoutDomain(account.Name), account.IsGroup ? SidNameUse.Group : SidNameUse.User)
        : null;
}
