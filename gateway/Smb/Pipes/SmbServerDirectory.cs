using Gateway.FileSystem.Security;
using Gateway.Protocol.Srvsvc;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Pipes;

/// <summary>The information that the pipes report about a running server.</summary>
internal sealed class SmbServerDirectory(SmbServer server) : IServerDirectory
{
    /// <summary>Kept, because Windows makes several calls for each account that it lists.</summary>
    private volatile KnownAccounts? _accounts;

    public string ServerName => server.Options.ServerName;

    public string Comment => "Nasgate";

    public JoinedDomain? Domain => JoinedDomain.Of(server.Authenticator.Users.Domain);

    public SidMap Sids => server.Sids;

    public TimeProvider Time => server.Time;

    public bool AllowsAnonymousList => server.AdmitsAnonymous;

    public ValueTask<IReadOnlyList<ShareEntry>> ListSharesAsync(PipeCaller caller, CancellationToken cancellation) =>
        new ShareListing(server, caller).ListAsync(cancellation);

    public IReadOnlyList<SessionEntry> ListSessions() =>
    [
        .. server.Sessions.All
            .Where(session => session.State == SmbSessionState.Valid && !session.IsAnonymous)
            .Select(Describe),
    ];

    public async ValueTask<AccountNames> GetAccountsAsync(CancellationToken cancellation)
    {
        var (users, groups) = (await server.Authenticator.Users.Known.ReadOrRecallAsync(cancellation), server.GroupNames());
        if (_accounts is { } known && known.Users == users.Version && known.Groups == groups) return known.Names;

        var accounts = users.Users.Values.Select(user => new LocalAccount(user.Name, user.Uid, user.Gid, user.Groups, user.Disabled));
        var names = new AccountNames(ServerName, Sids, [.. accounts], groups);
        _accounts = new KnownAccounts(users.Version, groups, names);
        return names;
    }

    private SessionEntry Describe(SmbSession session) => new()
    {
        ClientName = session.ClientAddress.ToString(),
        UserName = session.UserName,
        ActiveSeconds = (uint)Math.Min(Time.GetElapsedTime(session.BeganTimestamp).TotalSeconds, uint.MaxValue),
    };

    private sealed record KnownAccounts(long Users, IReadOnlyDictionary<string, uint> Groups, AccountNames Names);
}
