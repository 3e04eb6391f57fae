using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Smb.Authentication;
using Gateway.Smb.Connections;

namespace Gateway.Smb.Sessions;

/// <summary>Binds a session to an additional connection (MS-SMB2 3.3.5.5, 3.3.5.5.2).</summary>
internal static class SessionBinding
{
    /// <summary>Whether the session the request names may be bound to its connection.</summary>
    /// <remarks>
    /// The checks run in the same order as on Windows, because its test suite expects a specific status when several apply.
    /// </remarks>
    public static NtStatus Check(SmbRequest request, out SmbSession? session)
    {
        session = null;
        if (!request.Server.Sessions.TryGet(request.Header.SessionId, out var found)) return NtStatus.UserSessionDeleted;
        if (!request.IsElementSigned) return NtStatus.InvalidParameter;
        if (!request.IsElementVerified) return NtStatus.AccessDenied;

        // The client has the key of the session already, whatever the answer is.
        request.ResponseSigner = found.Signer;
        var status = CheckConnection(request.Connection.Negotiation, found);
        if (status != NtStatus.Success) return status;
        if (found.State == SmbSessionState.InProgress || !request.Server.Options.OffersChannels) return NtStatus.RequestNotAccepted;
        if (found.State == SmbSessionState.Ended) return NtStatus.UserSessionDeleted;
        if (found.IsExpired) return NtStatus.NetworkSessionExpired;
        if (found.IsAnonymous) return NtStatus.NotSupported;
        if (found.ChannelOf(request.Connection) is not null) return NtStatus.RequestNotAccepted;

        session = found;
        return NtStatus.Success;
    }

    private static NtStatus CheckConnection(Negotiation connection, SmbSession session)
    {
        if (!connection.Dialect.IsSmb3) return NtStatus.RequestNotAccepted;

        return connection.Cipher == session.Negotiation.Cipher && connection.Dialect == session.Dialect
            ? NtStatus.Success
            : NtStatus.InvalidParameter;
    }

    /// <summary>The authenticated user must be the session's user.</summary>
    public static NtStatus Complete(SmbRequest request, SetupInProgress setup, LogonStep step)
    {
        var session = setup.Session;
        var connection = request.Connection;
        if (!session.IsOfUser(step.User!)) return NtStatus.AccessDenied;

        // Each channel signs with a key of its own; encryption is the session's (3.3.5.5.3).
        var negotiation = connection.Negotiation;
        var keys = Smb2Keys.Derive(
            negotiation.Dialect, step.SessionKey, setup.Transcript is null ? default : setup.Transcript.Value, Smb2CipherId.None);
        var channel = new SmbChannel(connection, new Smb2Signer(negotiation.SigningAlgorithm, keys.Signing));
        if (!session.TryAddChannel(channel, request.Server.Limits.ChannelsOfSessionMax)) return NtStatus.InsufficientResources;

        connection.Join(session);
        request.ResponseSigner = channel.Signer;
        return NtStatus.Success;
    }
}
