using System.Net;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <inheritdoc cref="IDomainAccounts"/>
/// <remarks>A search goes on after its caller has stopped waiting, so that the next caller finds the answer.</remarks>
internal sealed class CachedAccounts(KnownDomain known, IDirectoryLink link, PasswordTickets logons, TimeProvider time) : IDomainAccounts
{
    public const int AccountsMax = 50_000;

    private const int MembersMax = 4096;
    private const int IdsAskedMax = 2000;

    /// <summary>For names that are only shown.</summary>
    private static readonly TimeSpan Glance = TimeSpan.FromSeconds(1);

    /// <summary>For commands. A new connection takes a dozen round trips.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    // No two domains have the same ids, but they may have the same names.
    private readonly AnswerCache<uint, DomainAccount> _byId = new(time, AccountsMax);
    private readonly AnswerCache<string, DomainAccount> _byName = new(time, AccountsMax);
    private readonly AnswerCache<uint, AccountStanding> _standings = new(time, MembersMax);

    private DomainSnapshot? Joined => known.Newest is { Keytab: not null, Ids: not null } domain ? domain : null;

    public DomainAccount? Recall(uint id) => Joined?.Ids!.Contains(id) == true ? _byId.Find(id).Value : null;

    public DomainAccount? Recall(string name) => Joined is { } domain
        ? _byName.Find(KeyOf(domain, DomainNames.AccountOf(name, domain.Record) ?? name)).Value ?? _byName.Find(KeyOf(domain, name)).Value
        : null;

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
            await WaitAsync(Task.WhenAll(missing.Select(AskAsync)), Glance, cancellation);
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
        if (Joined is not { } domain) return null;

        var (account, isPrincipal) = (DomainNames.AccountOf(name, domain.Record), AccountLookup.IsPrincipalName(name));
        return account is { Length: > 0 } || isPrincipal ? await RefreshAsync(AskAsync(), Recall(name), cancellation) : null;

        // The logon name comes first: somebody who may edit one account must not take over the name of another.
        async Task<DomainAccount?> AskAsync() =>
            (account is { Length: > 0 } ? Keep(account, await QueriesOf(domain).FindAsync(account)) : null)
            ?? (isPrincipal ? Keep(name, await QueriesOf(domain).FindPrincipalAsync(name)) : null);

        DomainAccount? Keep(string key, DomainAccount? found)
        {
            _byName.Set(KeyOf(domain, key), found);
            if (found is not null) Remember(found);
            return found;
        }
    }

    public async ValueTask<IReadOnlyList<DomainAccount>> SearchAsync(string beginning, CancellationToken cancellation)
    {
        if (Joined is not { } domain || DomainNames.AccountOf(beginning, domain.Record) is not { } account) return [];

        var found = await WaitAsync(QueriesOf(domain).SearchAsync(account), Patience, cancellation);
        found.ForEach(Remember);
        return found;
    }

    public async Task<AccountStanding> AskStandingAsync(uint uid)
    {
        if (Joined is not { } domain || !domain.Ids!.Contains(uid)) throw new DomainUnavailableException("the cluster has left the domain");

        var standing = await QueriesOf(domain).AskStandingAsync(uid, time.GetUtcNow());
        if (standing.Gids is not null) _standings.Set(uid, standing);
        return standing;
    }

    public async ValueTask<AccountStanding> FindStandingAsync(uint uid, CancellationToken cancellation)
    {
        if (Joined is not { } domain || !domain.Ids!.Contains(uid)) return AccountStanding.Absent;

        return (await RefreshAsync(AskAsync(), _standings.Find(uid).Value, cancellation))!;

        async Task<AccountStanding?> AskAsync() => await AskStandingAsync(uid) is { Gids: not null } standing
            ? standing
            : throw new DomainUnavailableException(
                $"{domain.Record.Account} may not read the groups of users: add it to the Windows Authorization Access Group");
    }

    public async ValueTask<AuthenticatedUser?> LogOnAsync(string name, string password, IPAddress client, CancellationToken cancellation)
    {
        if (Joined is not { } domain) return null;

        // The KDC knows the principal names in its own realm. Those with another suffix are looked up.
        var logon = DomainNames.AccountOf(name, domain.Record) is null ? (await FindAsync(name, cancellation))?.Name : name;
        var user = logon is null ? null : await logons.LogOnAsync(domain.Record, logon, password, client, cancellation);
        if (user is not null)
            _standings.Set(user.Uid, new(true, [.. user.Groups.Prepend(user.Gid).Distinct()]) { OtherSids = user.OtherSids });
        return user;
    }

    private static string KeyOf(DomainSnapshot domain, string account) => $"{domain.Record.FirstId} {account.ToUpperInvariant()}";

    private AccountQueries QueriesOf(DomainSnapshot domain) => new(link, known, domain.Record, domain.Ids!);

    private async Task<T?> RefreshAsync<T>(Task<T?> asking, T? old, CancellationToken cancellation)
        where T : class
    {
        try
        {
            return await WaitAsync(asking, Patience, cancellation);
        }
        catch (DomainUnavailableException) when (old is not null)
        {
            return old;
        }
    }

    private async Task<T> WaitAsync<T>(Task<T> asking, TimeSpan patience, CancellationToken cancellation)
    {
        try
        {
            return await asking.WaitAsync(patience, time, cancellation);
        }
        catch (TimeoutException error)
        {
            throw new DomainUnavailableException($"no domain controller has answered within {patience.TotalSeconds} s; try again", error);
        }
    }
}
