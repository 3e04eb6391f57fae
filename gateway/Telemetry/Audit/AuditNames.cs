using System.Collections.Concurrent;
using Gateway.Identity.Users.Domains;

namespace Gateway.Telemetry.Audit;

/// <summary>The names for records that have only a uid. A search by name would miss a record with the number. Any thread.</summary>
internal sealed class AuditNames(AccountLookup accounts)
{
    /// <summary>Bounded by the range of the domain.</summary>
    private readonly ConcurrentDictionary<uint, bool> _unknown = new();

    public void Expect(uint uid)
    {
        if (accounts.Contains(uid) && accounts.Recall(uid) is null) _unknown.TryAdd(uid, true);
    }

    /// <summary>Asks the domain for the expected names, for a second at most.</summary>
    public async Task LearnAsync() =>
        await accounts.LearnAsync([.. _unknown.Keys.Where(uid => _unknown.TryRemove(uid, out _))], CancellationToken.None);

    public string NameOf(uint uid) => accounts.NameOf(uid);
}
