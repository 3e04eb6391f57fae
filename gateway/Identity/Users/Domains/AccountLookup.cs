using System.Globalization;

namespace Gateway.Identity.Users.Domains;

/// <summary>The names of accounts of Active Directory, as people write and read them. Any thread.</summary>
internal sealed class AccountLookup(KnownDomain domain, KnownUsers users)
{
    /// <summary>The ids that one report asks a domain controller for. Further ones are shown as numbers until the next report.</summary>
    private const int LearnedMax = 1000;

    private const int PrincipalLettersMax = 256;

    private const string NoMember = "the cluster is no member of Active Directory";

    /// <summary>Null unless the cluster is a member of Active Directory now.</summary>
    public DomainRecord? Member => domain.Newest is { Ids: not null, Keytab: not null } known ? known.Record : null;

    private IDomainAccounts? Accounts => Member is null ? null : domain.Accounts;

    public static string WithoutDomain(string name) => name[(name.IndexOf('\\', StringComparison.Ordinal) + 1)..];

    public bool Contains(uint id) => domain.Newest?.Ids?.Contains(id) == true;

    /// <summary>The key of an account in stored records. Unlike an id, it never means an account of a later domain.</summary>
    public string? SidOf(uint id) => domain.Newest?.Ids?.SidOf(id)?.ToString();

    /// <summary>Returns <c>CORP\ann</c> for every form that names the domain. Null for other names, and those of own users.</summary>
    public string? Qualify(string name)
    {
        if (domain.Newest is not { Ids: not null, Record: var record } || users.Newest.Users.ContainsKey(name)) return null;

        var (place, account) = name.Split('\\') is [var before, var after] ? (before, after)
            : name.LastIndexOf('@') is > 0 and var at ? (name[(at + 1)..], name[..at])
            : ("", "");
        var isOurs = UserName.Comparer.Equals(place, record.ShortName) || UserName.Comparer.Equals(place, record.Realm);
        return isOurs && account.Length > 0 ? $@"{record.ShortName}\{account}" : null;
    }

    /// <summary>Whether only a controller can tell who is meant. A user principal name may have any suffix.</summary>
    public bool MayName(string name) => Qualify(name) is not null
        || (Member is not null && IsPrincipalName(name) && !users.Newest.Users.ContainsKey(name));

    public static bool IsPrincipalName(string name) => name.Length <= PrincipalLettersMax && name.Split('@') is [[_, ..], [_, ..]]
        && !name.Any(letter => char.IsControl(letter) || letter is '\\' or '/');

    /// <summary>The name of a user's private folder: <c>ann@corp.test</c> for <c>CORP\ann</c>, as with SSSD. Null for a computer.</summary>
    public string? FolderOf(string user) => WithoutDomain(user) is var account && account == user ? user
        : account.EndsWith('$') || Member is not { } record ? null
        : $"{account}@{record.Realm}".ToLowerInvariant();

    /// <summary>Asks no domain controller.</summary>
    public DomainAccount? Recall(uint id) => Contains(id) ? Accounts?.Recall(id) : null;

    /// <summary>The name of any user, or else the number. Asks no domain controller.</summary>
    public string NameOf(uint uid) => Recall(uid) is { IsGroup: false } user ? user.Name : users.Newest.NameOf(uid);

    /// <summary>The same for a group.</summary>
    public string NameOf(uint gid, IReadOnlyDictionary<string, uint> ownGroups) => Recall(gid) is { IsGroup: true } group
        ? group.Name
        : ownGroups.FirstOrDefault(own => own.Value == gid).Key ?? gid.ToString(CultureInfo.InvariantCulture);

    /// <summary>Makes the names known to <see cref="Recall"/>, if a domain controller answers within a second.</summary>
    public async ValueTask LearnAsync(IEnumerable<uint> ids, CancellationToken cancellation)
    {
        if (Accounts is not { } accounts) return;

        var wanted = ids.Where(Contains).Distinct().OrderBy(id => accounts.Recall(id) is not null).Take(LearnedMax).ToList();
        if (wanted.Count > 0) await accounts.FindAsync(wanted, cancellation);
    }

    /// <summary>Null if there is no such account, and for a name without the domain.</summary>
    /// <exception cref="OperationException">No domain controller answers.</exception>
    public async Task<DomainAccount?> FindAsync(string name, CancellationToken cancellation) =>
        MayName(name) ? await AskAsync(accounts => accounts.FindAsync(name, cancellation), null) : null;

    /// <exception cref="OperationException">There is no such account, or no domain controller answers.</exception>
    public async Task<DomainAccount> RequireAsync(string name, CancellationToken cancellation) =>
        await FindAsync(name, cancellation) ?? throw new OperationException(
            ErrorCode.NotFound, $"'{UserName.ForLog(name)}' is no user or group of the domain",
            Member is null ? NoMember : await AdviseAsync(name, cancellation));

    /// <exception cref="OperationException">No domain controller answers.</exception>
    public Task<IReadOnlyList<DomainAccount>> SearchAsync(string beginning, CancellationToken cancellation) =>
        Member is null ? throw OperationException.Conflict(NoMember)
        : AskAsync(accounts => accounts.SearchAsync(WithoutDomain(beginning).Split('@')[0], cancellation), []);

    /// <summary>A user with the groups of their next ticket. Null if the domain has no such user.</summary>
    /// <exception cref="OperationException">No domain controller answers.</exception>
    public async Task<AuthenticatedUser?> FindUserAsync(uint uid, CancellationToken cancellation) =>
        Contains(uid)
        && await AskAsync(accounts => accounts.FindStandingAsync(uid, cancellation), AccountStanding.Absent) is { Gids: [var gid, ..] } now
            ? domain.Newest!.ApplyTo(new AuthenticatedUser
            {
                Name = NameOf(uid),
                Uid = uid,
                Gid = gid,
                Groups = now.Gids,
                OtherSids = now.OtherSids,
                IsDisabled = !now.IsEnabled,
            })
            : null;

    /// <summary>A hint for a name that was not found; null unless an account of the domain may have been meant.</summary>
    public async Task<string?> AdviseAsync(string name, CancellationToken cancellation)
    {
        var hasDomain = WithoutDomain(name) != name;
        if (Member is not { ShortName: { } prefix } record) return hasDomain ? NoMember : null;
        if (Qualify(name) is not null) return $"check its logon name in {record.Realm}, and the warnings of nasgate domain status";
        if (hasDomain) return $"only accounts of {prefix} can be named";
        if (await GuessAsync(name, cancellation) is { } same) return $"did you mean '{same.Name}'?";

        return name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)
            && await GuessAsync(name[prefix.Length..], cancellation) is { } meant
            ? $"the shell has removed a backslash: write '{meant.Name}' with the quotes"
            : null;
    }

    private async Task<DomainAccount?> GuessAsync(string account, CancellationToken cancellation)
    {
        try
        {
            return Accounts is { } accounts && UserName.IsValid(account) ? await accounts.FindAsync(account, cancellation) : null;
        }
        catch (DomainUnavailableException)
        {
            // The caller reports its error without a hint.
            return null;
        }
    }

    private async Task<T> AskAsync<T>(Func<IDomainAccounts, ValueTask<T>> ask, T withoutDomain)
    {
        try
        {
            return Accounts is { } accounts ? await ask(accounts) : withoutDomain;
        }
        catch (DomainUnavailableException error)
        {
            throw new OperationException(
                ErrorCode.Unavailable, $"this needs a domain controller: {error.Message}", "see nasgate domain status");
        }
    }
}
