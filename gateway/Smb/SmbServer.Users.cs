using Gateway.Smb.Sessions;
using Gateway.Telemetry;
using Gateway.Users;

namespace Gateway.Smb;

// The effect of user changes on existing sessions.
internal sealed partial class SmbServer
{
    /// <summary>True if the logon is still valid: the user has not been disabled or removed, and the password is unchanged.</summary>
    public bool IsCurrent(AuthenticatedUser user) => Authenticator.IsCurrent(user);

    /// <summary>Ends the sessions of a user whose logon is no longer valid. When it returns, they refuse new requests.</summary>
    public void EndSessionsOf(UserRecord user)
    {
        var revoked = AuthenticatedUser.Of(user);
        var sessions = Sessions.All.Where(session => session.State == SmbSessionState.Valid && session.IsOfUser(revoked)).ToList();
        if (sessions.Count > 0) End(user.Name, sessions);
    }

    /// <summary>Ends the sessions of blocked users, and all that came by ticket if the cluster has left its domain.</summary>
    public void EndRefusedSessions()
    {
        var refused = Sessions.All.Where(one => one.State == SmbSessionState.Valid && !(IsCurrent(one.User) && IsCurrent(one.FirstUser!)));
        foreach (var sessions in refused.ToLookup(session => session.FirstUser!.Name)) End(sessions.Key, [.. sessions]);
    }

    private void End(string user, List<SmbSession> sessions)
    {
        Logger.SessionsRevoked(user, sessions.Count);
        foreach (var session in sessions) _ = EndRevokedAsync(session);
    }

    // Closing the opens may take a while, and is not awaited.
    private async Task EndRevokedAsync(SmbSession session)
    {
        try
        {
            await EndSessionAsync(session, keepsDurable: false);
        }
        catch (Exception error)
        {
            Logger.SessionEndFailed(error, session.UserName);
        }
    }
}
