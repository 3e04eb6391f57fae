using Gateway.Identity.Users;
using Gateway.Smb.Opens;
using Gateway.Smb.Sessions;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb;

// The effect of user changes on existing sessions.
internal sealed partial class SmbServer
{
    private int _isReviewDue;

    /// <inheritdoc cref="UserDirectory.IsCurrent"/>
    public bool IsCurrent(AuthenticatedUser user) => Authenticator.Users.IsCurrent(user);

    /// <summary>
    /// Applies a change of users, groups, roles or the domain (ADR 57). When it returns, sessions have their new rights, and those whose
    /// logon is void refuse new requests. Opens are checked afterwards.
    /// </summary>
    public void ReviewUsers()
    {
        var refused = Sessions.All.Where(session => session.State == SmbSessionState.Valid && !TryRenew(session));
        foreach (var sessions in refused.ToLookup(session => session.FirstUser!.Name)) End(sessions.Key, [.. sessions]);
        if (Interlocked.Exchange(ref _isReviewDue, 1) == 0) _ = Task.Run(ReviewOpensAsync);
    }

    /// <summary>Gives a session the present rights of its user. False if its logon is void.</summary>
    public bool TryRenew(SmbSession session)
    {
        var users = Authenticator.Users;
        while (session.State == SmbSessionState.Valid)
        {
            var before = session.User;
            if (users.Renew(before) is not { } now || !users.IsCurrent(session.FirstUser!)) return false;
            if (ReferenceEquals(now, before)) break;

            // The next turn sees a change that came in between.
            session.TryReplaceUser(now, TokenOf(now, session), before);
        }

        return true;
    }

    /// <summary>Closes the open unless its user could still open it. Never fails.</summary>
    /// <param name="renewed">The results of <see cref="UserDirectory.Renew"/> that many opens share.</param>
    public async Task ReviewAsync(SmbOpen open, Dictionary<AuthenticatedUser, AuthenticatedUser?>? renewed = null)
    {
        if (open.User is not { } user) return;

        try
        {
            AuthenticatedUser? now = null;
            if (renewed?.TryGetValue(user, out now) != true) now = Authenticator.Users.Renew(user);
            renewed?[user] = now;
            if (!ReferenceEquals(now, user) && !await open.TryRenewAsync(user, now, this)) Logger.OpenRevoked(user.Name, open.Share.Name);
        }
        catch (Exception error)
        {
            Logger.SessionEndFailed(error, user.Name);
        }
    }

    // By open and not by session: an open may wait for its client.
    private async Task ReviewOpensAsync()
    {
        Interlocked.Exchange(ref _isReviewDue, 0);
        var renewed = new Dictionary<AuthenticatedUser, AuthenticatedUser?>(ReferenceEqualityComparer.Instance);
        foreach (var open in Opens.ListAll()) await ReviewAsync(open, renewed);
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
