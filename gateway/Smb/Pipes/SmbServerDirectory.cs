using Gateway.FileSystem.Security;
using Gateway.Protocol.Srvsvc;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Pipes;

/// <summary>The information that the pipes report about a running server.</summary>
internal sealed class SmbServerDirectory(SmbServer server) : IServerDirectory
{
    public string ServerName => server.Options.ServerName;

    public string Comment => "Nasgate";

    /// <summary>The server is in no domain. This is the default workgroup name of Windows.</summary>
    public string Workgroup => "WORKGROUP";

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

    public async ValueTask<IReadOnlyList<LocalAccount>> ListAccountsAsync(CancellationToken cancellation)
    {
        var users = await server.Authenticator.Users.ListAsync(cancellation);
        return [.. users.Select(user => new LocalAccount(user.Name, user.Uid))];
    }

    private SessionEntry Describe(SmbSession session) => new()
    {
        ClientName = session.ClientAddress.ToString(),
        UserName = session.UserName,
        ActiveSeconds = (uint)Math.Min(Time.GetElapsedTime(session.BeganTimestamp).TotalSeconds, uint.MaxValue),
    };
}
