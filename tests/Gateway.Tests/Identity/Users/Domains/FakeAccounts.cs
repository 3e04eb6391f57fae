using System.Collections.Concurrent;
using System.Net;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Identity.Users.Domains;

/// <summary>The accounts of <see cref="TestRealm"/>, without a domain controller.</summary>
internal sealed class FakeAccounts : IDomainAccounts
{
    private readonly ConcurrentDictionary<uint, (DomainAccount Account, uint[] Groups)> _all = new();
    private readonly ConcurrentDictionary<uint, DomainAccount> _cached = new();
    private readonly ConcurrentDictionary<uint, bool> _disabled = new();
    private uint _lastId = TestRealm.Ids.First + 1100;

    public bool IsAway { get; set; }

    public bool HidesGroups { get; set; }

    public DateTimeOffset TicketEnd { get; set; } = TimeProvider.System.GetUtcNow().AddHours(10);

    public uint AddGroup(string name) => Add(name, isGroup: true, []);

    /// <summary>Replaces an account of the same name.</summary>
    public uint AddUser(string name, params uint[] groups) => Add(name, isGroup: false, [TestRealm.Ids.First + 513, .. groups]);

    public void Rename(uint id, string name) => _all[id] = (_all[id].Account with { Name = $@"CORP\{name}" }, _all[id].Groups);

    /// <summary>Gives the account of a <see cref="TestTicket"/> an entry, or changes the groups of a user.</summary>
    public void SetUser(uint id, string name, params uint[] groups) => _all[id] = (new DomainAccount($@"CORP\{name}", id, IsGroup: false), [TestRealm.Ids.First + 513, .. groups]);

    public void Disable(uint id) => _disabled[id] = true;

    public void Enable(uint id) => _disabled.TryRemove(id, out _);

    public void Delete(uint id) => _all.TryRemove(id, out _);

    public void Forget() => _cached.Clear();

    public DomainAccount? Recall(uint id) => _cached.GetValueOrDefault(id);

    public void Remember(DomainAccount account) => _cached[account.Id] = account;

    public ValueTask<IReadOnlyList<DomainAccount>> FindAsync(IReadOnlyCollection<uint> ids, CancellationToken cancellation) =>
        new(IsAway ? [.. ids.Select(Recall).OfType<DomainAccount>()] : Ask(one => ids.Contains(one.Id)));

    public ValueTask<DomainAccount?> FindAsync(string name, CancellationToken cancellation) =>
        new(Ask(one => new[] { one.Name, one.Name[5..], $"{one.Name[5..]}@corp.test" }.Contains(name, UserName.Comparer)).MaxBy(one => one.Id));

    public ValueTask<IReadOnlyList<DomainAccount>> SearchAsync(string beginning, CancellationToken cancellation) =>
        new(Ask(one => one.Name[5..].StartsWith(beginning, StringComparison.OrdinalIgnoreCase)));

    public async Task<AccountStanding> AskStandingAsync(uint uid) => await FindStandingAsync(uid, default);

    public ValueTask<AccountStanding> FindStandingAsync(uint uid, CancellationToken cancellation) =>
        new(Ask(one => one.Id == uid) is [] ? AccountStanding.Absent : new AccountStanding(!_disabled.ContainsKey(uid), HidesGroups ? null : _all[uid].Groups));

    public async ValueTask<AuthenticatedUser?> LogOnAsync(string name, string password, IPAddress client, CancellationToken cancellation) =>
        await FindAsync(name, cancellation) is { IsGroup: false } user && password == "correct horse"
            ? new AuthenticatedUser { Name = user.Name, Uid = user.Id, Gid = _all[user.Id].Groups[0], Groups = _all[user.Id].Groups, TicketEnd = TicketEnd }
            : null;

    private uint Add(string name, bool isGroup, uint[] groups)
    {
        _all[++_lastId] = (new DomainAccount($@"CORP\{name}", _lastId, isGroup), groups);
        return _lastId;
    }

    private List<DomainAccount> Ask(Func<DomainAccount, bool> isWanted)
    {
        if (IsAway) throw new DomainUnavailableException("dc1 does not answer");

        var found = _all.Values.Select(one => one.Account).Where(isWanted).ToList();
        found.ForEach(Remember);
        return found;
    }
}
