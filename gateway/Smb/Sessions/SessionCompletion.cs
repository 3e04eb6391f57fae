using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Smb.Authentication;

namespace Gateway.Smb.Sessions;

/// <summary>The last step of SESSION_SETUP: establishes, binds or reauthenticates the session of an authenticated user.</summary>
internal static class SessionCompletion
{
    public static async ValueTask<NtStatus> RunAsync(SmbRequest request, SetupArguments asked, SetupInProgress setup, LogonStep step)
    {
        var session = setup.Session;
        var user = step.User!;
        var status = setup.Kind switch
        {
            SetupKind.New => await EstablishAsync(request, asked, setup, step),
            SetupKind.Bind => SessionBinding.Complete(request, setup, step),
            _ => Reauthenticate(request, session, user),
        };
        if (status != NtStatus.Success) return status;

        // Checked after the session is in the table, so that a concurrent revocation finds and ends it.
        if (!request.Server.IsCurrent(user) || !request.Server.TryRenew(session))
        {
            await request.Server.EndSessionAsync(session, keepsDurable: false);
            return NtStatus.LogonFailure;
        }

        var flags = SessionFlags.None;
        if (setup.Kind == SetupKind.New && session.IsAnonymous) flags |= user.IsGuest ? SessionFlags.IsGuest : SessionFlags.IsAnonymous;
        if (session.EncryptData) flags |= SessionFlags.EncryptData;
        SessionSetupResponse.Write(request.Response, flags, step.Token);
        return NtStatus.Success;
    }

    // MS-SMB2 3.3.5.5.3 for a session that is new.
    private static async ValueTask<NtStatus> EstablishAsync(SmbRequest request, SetupArguments asked, SetupInProgress setup, LogonStep step)
    {
        var connection = request.Connection;
        var server = request.Server;
        var session = setup.Session;
        var user = step.User!;
        if (user.IsAnonymous && !server.AdmitsAnonymous) return NtStatus.AccessDenied;
        if (HasOtherDialect(server, session, user, asked.PreviousSessionId)) return NtStatus.UserSessionDeleted;

        var negotiation = connection.Negotiation;
        var keys = Smb2Keys.Derive(
            negotiation.Dialect, step.SessionKey, setup.Transcript is null ? default : setup.Transcript.Value, negotiation.Cipher);
        session.Establish(user, server.TokenOf(user, session), keys);
        if (!user.IsAnonymous)
        {
            // A ticket can be replayed at another gateway. Only signatures prove that the client has its key.
            session.SigningRequired = server.Options.SigningRequired || user.HasTicket
                || ((asked.SecurityMode | negotiation.ClientSecurityMode) & Smb2SecurityMode.SigningRequired) != 0;
            session.EncryptData = negotiation.CanEncrypt && server.Options.Encryption != EncryptionPolicy.Off;
        }

        if (!session.TryAddChannel(new SmbChannel(connection, session.Signer!), server.Limits.ChannelsOfSessionMax))
            return NtStatus.UserSessionDeleted;

        await server.EndPreviousAsync(asked.PreviousSessionId, session);
        if (!session.TryOpen()) return NtStatus.UserSessionDeleted;

        connection.Join(session);

        // The client must see that the server has the key, whether the session is signed or not.
        if (!user.IsAnonymous) request.ResponseSigner = session.Signer;
        return NtStatus.Success;
    }

    // MS-SMB2 3.3.5.5.3: a client has one dialect. Only the user's own sessions count, because anybody can claim a ClientGuid.
    // The previous session does not: this logon ends it, as when a client mounts again with another dialect.
    private static bool HasOtherDialect(SmbServer server, SmbSession session, AuthenticatedUser user, ulong previous) =>
        session.Dialect != Smb2Dialect.Smb202
        && server.Sessions.OfClient(session.ClientGuid).Any(other =>
            other.State == SmbSessionState.Valid
            && other.Id != previous
            && other.Dialect != Smb2Dialect.Smb202
            && other.Dialect != session.Dialect
            && other.IsOfUser(user)
            && other.Channels.Any(channel => !channel.Connection.IsLeft));

    /// <summary>A further logon in an established session.</summary>
    private static NtStatus Reauthenticate(SmbRequest request, SmbSession session, AuthenticatedUser user)
    {
        // The keys are kept (MS-SMB2 3.3.5.5.3), so the client never proves that it has the key of this logon. It may only have relayed it.
        if (!user.IsSameAccount(session.FirstUser!)) return NtStatus.AccessDenied;

        // The session keeps its opens, so a logon without a ticket must not extend its life.
        user = user with { TicketEnd = user.TicketEnd ?? session.User.TicketEnd };
        if (!session.TryReplaceUser(user, request.Server.TokenOf(user, session))) return NtStatus.UserSessionDeleted;

        request.ResponseSigner ??= session.ChannelOf(request.Connection)?.Signer;
        return NtStatus.Success;
    }
}
