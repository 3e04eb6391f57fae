using System.Globalization;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>Refuses the tickets of users and groups. A name may also be an id or a SID. Any thread.</summary>
internal sealed class DomainBlocks(KnownDomain known, CachedAccounts accounts, TimeProvider time)
{
    public const int BlockedMax = 1000;

    public async Task BlockAsync(string name, CancellationToken cancellation)
    {
        var domain = DomainSnapshot.RequireJoined(await known.ReadAsync(cancellation));
        if (domain.Sid is null)
            throw OperationException.Conflict($"the users of {domain.Realm} are the cluster's own", "use: nasgate user disable");

        try
        {
            var account = await FindAsync(name, domain, cancellation) ?? throw OperationException.NotFound("domain account", name);
            await ChangeAsync(now => With(now, account), cancellation);
        }
        catch (DomainUnavailableException) when (DomainNames.AccountOf(name, domain) is not null)
        {
            string[] added = [FullNameOf(name, domain)];
            await ChangeAsync(now => now with { BlockedNames = [.. now.BlockedNames.Union(added, UserName.Comparer)] }, cancellation);
        }
    }

    /// <summary>The sessions and tokens that the block has ended stay void.</summary>
    public async Task UnblockAsync(string name, CancellationToken cancellation)
    {
        var domain = DomainSnapshot.RequireJoined(await known.ReadAsync(cancellation));
        var (full, id) = (FullNameOf(name, domain), IdOf(name, domain));
        if (ListLifted(domain, full, id, default).Count == 0 && AccountLookup.IsPrincipalName(name))
            id = (await accounts.FindAsync(name, cancellation))?.Id;

        await ChangeAsync(
            before =>
            {
                var now = time.GetUtcNow();
                var lifted = ListLifted(before, full, id, now);
                return lifted.Count == 0 ? throw OperationException.NotFound("blocked account", name) : before.WithCutoffs(lifted, now) with
                {
                    Blocked = [.. before.Blocked.Where(account => !lifted.Exists(one => one.Id == account.Id))],
                    BlockedNames = [.. before.BlockedNames.Except([full], UserName.Comparer)],
                };
            },
            cancellation);
    }

    /// <summary>Looks up the names that were blocked while no controller answered. Unknown ones stay.</summary>
    /// <exception cref="DomainUnavailableException">Still no controller answers.</exception>
    public async Task ResolveAsync(CancellationToken cancellation)
    {
        foreach (var name in known.Newest?.Record.BlockedNames ?? [])
        {
            // It may have been written as a user principal name.
            var principal = $"{AccountLookup.WithoutDomain(name)}@{known.Newest!.Record.Realm}";
            var account = await accounts.FindAsync(name, cancellation) ?? await accounts.FindAsync(principal, cancellation);
            if (account is null) continue;

            await ChangeAsync(
                now => now.BlockedNames.Contains(name)
                    ? With(now, account) with { BlockedNames = [.. now.BlockedNames.Except([name])] }
                    : now,
                cancellation);
        }
    }

    private static int CountOf(DomainRecord domain) => domain.Blocked.Count + domain.BlockedNames.Count;

    private static List<Cutoff> ListLifted(DomainRecord domain, string name, uint? id, DateTimeOffset now) =>
    [
        .. domain.Blocked.Where(one => one.Id == id || UserName.Comparer.Equals(one.Name, name)).Select(one => new Cutoff(now, one.Id)),
        .. domain.BlockedNames.Intersect([name], UserName.Comparer).Select(one => new Cutoff(now, Name: one)),
    ];

    private static DomainRecord With(DomainRecord domain, DomainAccount account) =>
        domain with { Blocked = [.. domain.Blocked.Where(other => other.Id != account.Id), account] };

    private static string FullNameOf(string name, DomainRecord domain) => $@"{domain.ShortName}\{DomainNames.AccountOf(name, domain)}";

    private static uint? IdOf(string name, DomainRecord domain) =>
        Sid.TryParse(name, out var sid) ? domain.FindIds()?.IdOf(sid)
        : uint.TryParse(name, CultureInfo.InvariantCulture, out var id) && domain.FindIds()?.Contains(id) == true ? id
        : null;

    // A deleted account still has its tickets, so what is remembered of it counts too.
    private async Task<DomainAccount?> FindAsync(string name, DomainRecord domain, CancellationToken cancellation)
    {
        var named = Sid.TryParse(name, out var sid) ? (await known.ExtendAsync(domain.FindIds()!, [sid])).IdOf(sid) : IdOf(name, domain);
        if (named is { } id)
            return await accounts.FindAsync([id], cancellation) is [var found] ? found : new DomainAccount($"{id}", id, IsGroup: false);

        var remembered = accounts.Recall(name);
        return await accounts.FindAsync(name, cancellation) ?? remembered;
    }

    private async Task ChangeAsync(Func<DomainRecord, DomainRecord> change, CancellationToken cancellation) => await known.ChangeAsync(
        now => change(DomainSnapshot.RequireJoined(now)) is var next && CountOf(next) <= BlockedMax
            ? next
            : throw OperationException.LimitExceeded(BlockedMax, "blocked accounts"),
        cancellation);
}
