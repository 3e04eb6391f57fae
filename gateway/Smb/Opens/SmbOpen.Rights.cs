using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Opens;

// Keeps an open within the rights that its user has now (ADR 57).
internal sealed partial class SmbOpen
{
    /// <summary>A volume may be unavailable for a moment. An open that cannot be checked for longer is closed.</summary>
    private static readonly TimeSpan ReviewMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ReviewPause = TimeSpan.FromMilliseconds(100);

    private volatile AuthenticatedUser? _user;

    /// <summary>The user as of the last check. Null for an open of an earlier epoch, until it is reconnected.</summary>
    public AuthenticatedUser? User => _user;

    /// <summary>Goes on with other groups of the user. Otherwise the open is closed, and the result is false.</summary>
    /// <param name="now">Null if the logon is void.</param>
    internal async ValueTask<bool> TryRenewAsync(AuthenticatedUser before, AuthenticatedUser? now, SmbServer server)
    {
        while (!ReferenceEquals(before, now))
        {
            // A CREATE that is still running has itself reviewed when it ends.
            lock (_sync)
            {
                if (_state is State.Opening or State.Closed) return true;
            }

            if (now is null || File is not { } file || await TryCheckAsync(file, now, server) is not { } token)
            {
                await CloseAsync();
                return false;
            }

            lock (_sync)
            {
                if (ReferenceEquals(_user, before))
                {
                    (_user, file.Token) = (now, token);
                    Changes.ReadAs(token);
                }
            }

            // The user may have been changed again meanwhile.
            before = _user!;
            now = server.Authenticator.Users.Renew(before);
        }

        return true;
    }

    /// <summary>Checks an open of an earlier epoch before it is reconnected. Its row does not have the groups of that time.</summary>
    internal async ValueTask<FileStatus> AdmitAsync(TreeConnect tree)
    {
        if (_user is not null || File is not { } file) return FileStatus.Ok;

        var user = tree.Session.User;
        var status = await OpenReview.CheckAsync(file, tree.Token.ToOpen(file.Access));
        if (status == FileStatus.AccessDenied) await CloseAsync();
        if (status != FileStatus.Ok) return status;

        lock (_sync) _user ??= user;
        return status;
    }

    /// <summary>For an open that has just been connected. A review of all opens may have passed it before.</summary>
    internal void CatchUp()
    {
        if (_session is { } session && !ReferenceEquals(session.User, _user)) _ = session.Server.ReviewAsync(this);
    }

    private async ValueTask<SecurityToken?> TryCheckAsync(Open file, AuthenticatedUser user, SmbServer server)
    {
        var token = new SecurityToken(user.ToCaller() with { Origin = file.Token.Caller.Origin }, server.Sids);
        token = (Share.BypassesTraversal ? token.WithTraversalBypass() : token).ToOpen(file.Access);
        var wait = new BoundedWait(ReviewMax, ReviewPause, server.Time);
        FileStatus status;
        do status = await OpenReview.CheckAsync(file, token);
        while (status == FileStatus.Unavailable && _state != State.Closed && await wait.TryPauseAsync(CancellationToken.None));

        return status == FileStatus.Ok ? token : null;
    }
}
