using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Sessions;

/// <summary>A further logon in an established session.</summary>
internal static class Reauthentication
{
    public static NtStatus Complete(SmbRequest request, SmbSession session, AuthenticatedUser user)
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
