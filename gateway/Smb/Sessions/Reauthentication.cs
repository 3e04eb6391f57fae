using Gateway.Protocol.Smb2;
using Gateway.Users;

namespace Gateway.Smb.Sessions;

/// <summary>A further logon in an established session.</summary>
internal static class Reauthentication
{
    // The keys are kept (MS-SMB2 3.3.5.5.3), and the rights become those of the new logon. A session that turns anonymous keeps its opens,
    // but cannot connect to other shares.
    public static NtStatus Complete(SmbRequest request, SmbSession session, AuthenticatedUser user)
    {
        // The key of this ticket is never used, so the client may only have overheard it.
        if (user.HasTicket && user.Uid != session.FirstUser!.Uid) return NtStatus.AccessDenied;

        // The session keeps its opens, so a logon without a ticket must not extend its life.
        user = user with { TicketEnd = user.TicketEnd ?? session.User.TicketEnd };
        if (!session.TryReplaceUser(user, request.Server.TokenOf(user, session))) return NtStatus.UserSessionDeleted;

        request.ResponseSigner ??= session.ChannelOf(request.Connection)?.Signer;
        return NtStatus.Success;
    }
}
