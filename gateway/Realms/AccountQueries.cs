using System.Globalization;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Ldap;
using Gateway.Users.Domains;

namespace Gateway.Realms;

/// <summary>The searches for users and groups. They throw <see cref="DomainUnavailableException"/>.</summary>
internal sealed class AccountQueries(IDirectoryLink link, DomainRecord domain, DomainIds ids)
{
    public const int IdsMax = 100;

    private const int MatchesMax = 20;
    private const string AccountName = "sAMAccountName";
    private const string ObjectSid = "objectSid";

    public Task<List<DomainAccount>> FindAsync(IEnumerable<uint> wanted) => ListAsync(LdapFilter.Or([.. wanted.Select(FilterOf)]));

    public async Task<DomainAccount?> FindAsync(string account) =>
        await ListAsync(LdapFilter.Equal(AccountName, account)) is [var one] ? one : null;

    public async Task<List<DomainAccount>> SearchAsync(string beginning) =>
    [
        .. (await ListAsync(LdapFilter.Begins(AccountName, beginning)))
            .OrderBy(account => account.Name, StringComparer.OrdinalIgnoreCase).Take(MatchesMax),
    ];

    /// <summary>Null if there is no such user.</summary>
    public async Task<uint[]?> ListGroupsAsync(uint uid)
    {
        if (await link.SearchAsync(domain, new("", FilterOf(uid), "primaryGroupID")) is not [var user]
            || !uint.TryParse(user.Text("primaryGroupID"), CultureInfo.InvariantCulture, out var rid) || rid >= DomainIds.Count)
        {
            return null;
        }

        // This has nested groups too, and is computed only for a single entry. It always has the primary group, unless it is hidden.
        var groups = (await link.SearchAsync(domain, new(user.Name, null, "tokenGroups"))).SelectMany(one => one.Values["tokenGroups"]);
        return groups.Select(IdOf).OfType<uint>().ToList() is { Count: > 0 } gids
            ? [.. gids.Prepend(ids.First + rid).Distinct()]
            : throw new DomainUnavailableException(
                $"{domain.Account} may not read the groups of users: add it to the Windows Authorization Access Group");
    }

    private LdapFilter FilterOf(uint id) => LdapFilter.Equal(ObjectSid, ids.SidOf(id)!.ToBytes());

    private uint? IdOf(byte[]? bytes) => Sid.TryParse(bytes, out var sid, out _) ? ids.IdOf(sid) : null;

    private async Task<List<DomainAccount>> ListAsync(LdapFilter filter) =>
    [
        .. (await link.SearchAsync(domain, new("", filter, AccountName, ObjectSid, "groupType") { EntriesMax = IdsMax }))
            .Select(AccountOf).OfType<DomainAccount>(),
    ];

    // Only security groups, whose type is negative, are in tickets. A block or a permission for a mailing list would have no effect.
    private DomainAccount? AccountOf(LdapEntry entry) =>
        entry.Text("groupType") is ([] or ['-', ..]) and var type && IdOf(entry.Values[ObjectSid].FirstOrDefault()) is { } id
        && DomainNames.AccountOf($@"{domain.ShortName}\{entry.Text(AccountName)}", domain) is { Length: > 0 } name
            ? new DomainAccount($@"{domain.ShortName}\{name}", id, IsGroup: type.Length > 0)
            : null;
}
