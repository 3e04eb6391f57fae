using System.Net;

namespace Gateway.Identity.Users.Domains;

/// <summary>A user, computer or group of the domain.</summary>
/// <param name="Name">With the short name of the domain and a backslash before it.</param>
/// <param name="Id">Its uid or gid.</param>
/// <param name="IsGroup">False for a user or a computer.</param>
internal sealed record DomainAccount(string Name, uint Id, bool IsGroup);

/// <summary>No domain controller has answered in time, and the answer is not cached.</summary>
internal sealed class DomainUnavailableException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>Asks the domain controllers, and caches their answers. Finds nothing without Active Directory. Any thread.</summary>
internal interface IDomainAccounts
{
    /// <summary>Answers from the cache alone.</summary>
    DomainAccount? Recall(uint id);

    /// <summary>Caches an account that a ticket has named.</summary>
    void Remember(DomainAccount account);

    /// <summary>Waits a second at most. Omits the ids that are still unknown then.</summary>
    ValueTask<IReadOnlyList<DomainAccount>> FindAsync(IReadOnlyCollection<uint> ids, CancellationToken cancellation);

    /// <param name="name"><c>CORP\ann</c>, <c>ann@corp.test</c>, <c>ann</c>, or a user principal name.</param>
    /// <exception cref="DomainUnavailableException">It is unknown whether the account exists.</exception>
    ValueTask<DomainAccount?> FindAsync(string name, CancellationToken cancellation);

    /// <summary>Returns the first few users and groups whose names begin so.</summary>
    /// <exception cref="DomainUnavailableException">No controller answers.</exception>
    ValueTask<IReadOnlyList<DomainAccount>> SearchAsync(string beginning, CancellationToken cancellation);

    /// <summary>Asks a controller about a user or computer, for as long as that takes.</summary>
    /// <exception cref="DomainUnavailableException">No controller answers.</exception>
    Task<AccountStanding> AskStandingAsync(uint uid);

    /// <summary>The same for a command: in limited time, or else from the cache. The result has the groups.</summary>
    /// <exception cref="DomainUnavailableException">No controller answers, or it does not tell the groups.</exception>
    ValueTask<AccountStanding> FindStandingAsync(uint uid, CancellationToken cancellation);

    /// <summary>Gets a ticket for this cluster with a password, and accepts it. So a false KDC proves nothing. Null if refused.</summary>
    /// <exception cref="DomainUnavailableException">No controller answers.</exception>
    ValueTask<AuthenticatedUser?> LogOnAsync(string name, string password, IPAddress client, CancellationToken cancellation);
}
