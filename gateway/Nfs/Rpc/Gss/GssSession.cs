using System.Net;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>An established context of RPCSEC_GSS, and its user. It serves any connection and program. Any thread.</summary>
/// <remarks>The table and each running call hold it. The last of them frees the keys.</remarks>
internal sealed class GssSession(GssContext context, AuthenticatedUser user, string principal, IPAddress address)
{
    private readonly RpcCredentials?[] _credentials = new RpcCredentials?[3];
    private volatile Confirmation? _confirmed;
    private int _holders = 1;

    public ulong Handle { get; set; }

    public GssContext Context => context;

    public AuthenticatedUser User => user;

    /// <summary>For the audit trail. A machine of a plain realm has no user.</summary>
    public string Name { get; } = user.IsAnonymous ? UserName.ForLog(principal) : user.Name;

    /// <summary>Where it was created.</summary>
    public IPAddress Address => address;

    public SequenceWindow Window { get; } = new();

    /// <summary>The timestamp of its latest genuine call.</summary>
    public long UsedAt { get; set; }

    /// <summary>Always the same object, by which connections find their cached admissions.</summary>
    public RpcCredentials CredentialsFor(RpcGssProtection protection)
    {
        var rank = protection - RpcGssProtection.None;
        return _credentials[rank] ??= RpcCredentials.OfTicket(RpcAuthFlavor.Krb5 + rank, user.Uid, user.Gid, [.. user.Groups], Name);
    }

    /// <summary>Whether its ticket would still give the same user. Cheap while users and domain do not change.</summary>
    public bool IsCurrent(UserDirectory users, DateTimeOffset now)
    {
        if (now >= user.TicketEnd) return false;

        var (known, domain, standings) = (users.Known.Newest.Version, users.Domain.Newest, users.Standings.Version);
        if (_confirmed is { } last && (last.Users, last.Standings) == (known, standings) && ReferenceEquals(last.Domain, domain))
            return true;

        // The client creates another context by itself, which then has the new groups.
        if (!ReferenceEquals(users.Regroup(user), user)) return false;

        _confirmed = new Confirmation(known, domain, standings);
        return true;
    }

    /// <summary>False if it has ended.</summary>
    public bool TryHold()
    {
        while (Volatile.Read(ref _holders) is > 0 and var holders)
        {
            if (Interlocked.CompareExchange(ref _holders, holders + 1, holders) == holders) return true;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) == 0) context.Dispose();
    }

    private sealed record Confirmation(long Users, DomainSnapshot? Domain, long Standings);
}
