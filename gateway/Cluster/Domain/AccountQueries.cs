using System.Globalization;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>The searches for users and groups. They throw <see cref="DomainUnavailableException"/>.</summary>
internal sealed class AccountQueries(IDirectoryLink link, KnownDomain known, DomainRecord domain, DomainIds ids)
{
    public const int IdsMax = 100;

    private const int MatchesMax = 20;
    private const string AccountName = "sAMAccountName";
    private const string PrincipalName = "userPrincipalName";
    private const string ObjectSid = "objectSid";
    private const string PrimaryGroup = "primaryGroupID";
    private const string Control = "userAccountControl";
    private const string Expires = "accountExpires";

    /// <summary>ADS_UF_ACCOUNTDISABLE (MS-ADTS 2.2.16).</summary>
    private const long Disabled = 2;

    public Task<List<DomainAccount>> FindAsync(IEnumerable<uint> wanted) => ListAsync(LdapFilter.Or([.. wanted.Select(FilterOf)]));

    public async Task<DomainAccount?> FindAsync(string account) =>
        await ListAsync(LdapFilter.Equal(AccountName, account)) is [var one] ? one : null;

    public async Task<DomainAccount?> FindPrincipalAsync(string name) =>
        await AskAsync(LdapFilter.Equal(PrincipalName, name)) is [var one]
        && one.Text(PrincipalName).Equals(name, StringComparison.OrdinalIgnoreCase)
            ? (await AccountsOfAsync([one])).FirstOrDefault()
            : null;

    public async Task<List<DomainAccount>> SearchAsync(string beginning) =>
    [
        .. (await ListAsync(LdapFilter.Or([LdapFilter.Begins(AccountName, beginning), LdapFilter.Begins(PrincipalName, beginning)])))
            .OrderBy(account => account.Name, StringComparer.OrdinalIgnoreCase).Take(MatchesMax),
    ];

    public async Task<AccountStanding> AskStandingAsync(uint uid, DateTimeOffset now)
    {
        if (await link.SearchAsync(domain, new("", FilterOf(uid), PrimaryGroup, Control, Expires)) is not [var user]
            || NumberOf(user, PrimaryGroup) is not (> 0 and <= DomainRange.RidMax and var rid))
        {
            return AccountStanding.Absent;
        }

        // An account that never expires has 0 or the largest value. A lockout does not count: anybody can cause one.
        var end = NumberOf(user, Expires);
        var isEnabled = (NumberOf(user, Control) & Disabled) == 0 && (end == 0 || end > now.ToFileTime());

        // This has nested groups too, and is computed only for a single entry. It always has the primary group, unless it is hidden.
        var values = (await link.SearchAsync(domain, new(user.Name, null, "tokenGroups"))).SelectMany(one => one.Values["tokenGroups"]);
        var groups = values.Select(SidOf).OfType<Sid>().Where(sid => sid is { Authority: 5, SubAuthorities: [21, _, _, _, _] }).ToList();
        if (groups.Count == 0) return new AccountStanding(isEnabled, null);

        var primary = ids.Domain.With((uint)rid);
        var all = await known.ExtendAsync(ids, groups.Prepend(primary));
        if (all.IdOf(primary) is not { } gid) return AccountStanding.Absent;

        // A ticket with more groups is refused too.
        uint[] gids = [.. groups.Select(all.IdOf).OfType<uint>().Order().Prepend(gid).Distinct()];
        return new AccountStanding(isEnabled && groups.Count <= Caller.GroupsMax, gids)
        {
            OtherSids = [.. groups.Where(sid => all.IdOf(sid) is null)],
        };
    }

    private static long NumberOf(LdapEntry entry, string attribute) =>
        long.TryParse(entry.Text(attribute), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static Sid? SidOf(byte[]? bytes) => Sid.TryParse(bytes, out var sid, out _) ? sid : null;

    private static Sid? SidOf(LdapEntry entry) => SidOf(entry.Values[ObjectSid].FirstOrDefault());

    private LdapFilter FilterOf(uint id) => LdapFilter.Equal(ObjectSid, ids.SidOf(id)!.ToBytes());

    private Task<List<LdapEntry>> AskAsync(LdapFilter filter) =>
        link.SearchAsync(domain, new("", filter, AccountName, PrincipalName, ObjectSid, "groupType") { EntriesMax = IdsMax });

    private async Task<List<DomainAccount>> ListAsync(LdapFilter filter) => await AccountsOfAsync(await AskAsync(filter));

    private async Task<List<DomainAccount>> AccountsOfAsync(List<LdapEntry> entries)
    {
        var all = await known.ExtendAsync(ids, entries.Select(SidOf).OfType<Sid>());
        return [.. entries.Select(entry => AccountOf(entry, all)).OfType<DomainAccount>()];
    }

    // Only security groups, whose type is negative, are in tickets. A block or a permission for a mailing list would have no effect.
    private DomainAccount? AccountOf(LdapEntry entry, DomainIds all) =>
        entry.Text("groupType") is ([] or ['-', ..]) and var type && SidOf(entry) is { } sid && all.IdOf(sid) is { } id
        && DomainNames.AccountOf($@"{domain.ShortName}\{entry.Text(AccountName)}", domain) is { Length: > 0 } name
            ? new DomainAccount($@"{domain.ShortName}\{name}", id, IsGroup: type.Length > 0)
            : null;
}
