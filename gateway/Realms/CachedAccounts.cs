using System.Net;
using Gateway.Users;
using Gateway.Users.Domains;

namespace Gateway.Realms;

/// <inheritdoc cref="IDomainAccounts"/>
/// <remarks>A search goes on after its caller has stopped waiting, so that the next caller finds the answer.</remarks>
internal sealed class CachedAccounts(KnownDomain known, IDirectoryLink link, PasswordTickets logons, TimeProvider time) : IDomainAccounts
{
    public const int AccountsMax = 50_000;

    private const int MembersMax = 4096;
    private const int IdsAskedMax = 2000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // No two domains have the same ids, but they may have the same names.
    private readonly AnswerCache<uint, DomainAccount> _byId = new(time, AccountsMax);
    private readonly AnswerCache<string, DomainAccount> _byName = new(time, AccountsMax);
    private readonly AnswerCache<uint, uint[]> _groups = new(time, MembersMax);

    private DomainSnapshot? Joined => known.Newest is { Keytab: not null, Ids: not null } domain ? domain : null;

    public DomainAccount? Recall(uint id) => Joined?.Ids!.Contains(id) == true ? _byId.Find(id).Value : null;

    public DomainAccount? Recall(string name) =>
        Joined is { } domain && DomainNames.AccountOf(name, domain.Record) is { } own ? _byName.Find(KeyOf(domain, own)).Value : null;

    public void Remember(DomainAccount account)
    {
        if (Joined is not { } domain || !domain.Ids!.Contains(account.Id)) return;

        _byId.Set(account.Id, account);
        _byName.Set(KeyOf(domain, account.Name.Split('\\')[^1]), account);
    }

    public async ValueTask<IReadOnlyList<DomainAccount>> FindAsync(IReadOnlyCollection<uint> ids, CancellationToken cancellation)
    {
        if (Joined is not { } domain) return [];

        var wanted = ids.Where(domain.Ids!.Contains).Distinct().ToList();
        var missing = wanted.Where(id => !_byId.Find(id).IsFresh).Take(IdsAskedMax).Chunk(AccountQueries.IdsMax);
        try
        {
            await WaitAsync(Task.WhenAll(missing.Select(AskAsync)), cancellation);
        }
        catch (DomainUnavailableException)
        {
            // Callers show the number or the SID. The upkeep raises the alert.
        }

        return [.. wanted.Select(Recall).OfType<DomainAccount>()];

        async Task<bool> AskAsync(uint[] some)
        {
            var found = await QueriesOf(domain).FindAsync(some);
            found.ForEach(Remember);
            foreach (var id in some.Except(found.Select(account => account.Id))) _byId.Set(id, null);
            return true;
        }
    }

    // Names and groups decide about rights, and may have just been changed. For them, the cache is only the fallback.
    public async ValueTask<DomainAccount?> FindAsync(string name, CancellationToken cancellation)
    {
        if (Joined is not { } domain || DomainNames.AccountOf(name, domain.Record) is not { Length: > 0 } account) return null;

        return await RefreshAsync(AskAsync(), Recall(name), cancellation);

        async Task<DomainAccount?> AskAsync()
        {
            var found = await QueriesOf(domain).FindAsync(account);
            _byName.Set(KeyOf(domain, account), found);
            if (found is not null) Remember(found);
            return found;
        }
    }

    public async ValueTask<IReadOnlyList<DomainAccount>> SearchAsync(string beginning, CancellationToken cancellation)
    {
        if (Joined is not { } domain || DomainNames.AccountOf(beginning, domain.Record) is not { } account) return [];

        var found = await WaitAsync(QueriesOf(domain).SearchAsync(account), cancellation);
        found.ForEach(Remember);
        return found;
    }

    public async ValueTask<IReadOnlyList<uint>> ListGroupsAsync(uint uid, CancellationToken cancellation)
    {
        if (Joined is not { } domain || !domain.Ids!.Contains(uid)) return [];

        return await RefreshAsync(AskAsync(), _groups.Find(uid).Value, cancellation) ?? [];

        async Task<uint[]?> AskAsync()
        {
            var groups = await QueriesOf(domain).ListGroupsAsync(uid);
            _groups.Set(uid, groups);
            return groups;
        }
    }

    public async ValueTask<AuthenticatedUser?> LogOnAsync(string name, string password, IPAddress client, CancellationToken cancellation)
    {
        var user = Joined is { } domain ? await logons.LogOnAsync(domain.Record, name, password, client, cancellation) : null;
        if (user is not null) _groups.Set(user.Uid, [.. user.Groups.Prepend(user.Gid).Distinct()]);
        return user;
    }

    private static string KeyOf(DomainSnapshot domain, string account) => $"{domain.Record.FirstId} {account.ToUpperInvariant()}";

    private AccountQueries QueriesOf(DomainSnapshot domain) => new(link, domain.Record, domain.Ids!);

    private async Task<T?> RefreshAsync<T>(Task<T?> asking, T? old, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return await WaitAsync(asking, cancellation);
        }
        catch (DomainUnavailableException) when (old is not null)
        {
            return old;
        }
    }

    private async Task<T> WaitAsync<T>(Task<T> asking, CancellationToken cancellation)
    {
        try
        {
            return await asking.WaitAsync(Patience, time, cancellation);
        }
        catch (TimeoutException error)
        {
            throw new DomainUnavailableException("no domain controller has answered within a second; try again", error);
        }
    }
}
