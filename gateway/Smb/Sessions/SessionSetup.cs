using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Sessions;

/// <summary>SESSION_SETUP: authenticates a user, once per session and again for each additional connection (MS-SMB2 3.3.5.5).</summary>
internal static class SessionSetup
{
    public static async ValueTask<NtStatus> RunAsync(SmbRequest request)
    {
        var status = Find(request, out var asked, out var setup);
        if (status != NtStatus.Success) return status;

        var connection = request.Connection;
        request.SetSessionId(setup.Session.Id);
        if (request.IsElementSigned) request.ResponseSigner = setup.SignerOn(connection);
        if (!setup.TryEnter()) return NtStatus.RequestNotAccepted;

        try
        {
            setup.Transcript?.Append(request.Message.Span);
            var step = await setup.Exchange.AcceptAsync(asked.Token, request.Aborted);
            status = step.Status;
            if (status == NtStatus.MoreProcessingRequired)
            {
                if (setup.Kind != SetupKind.Reauthenticate) request.Transcript = setup.Transcript;
                SessionSetupResponse.Write(request.Response, SessionFlags.None, step.Token);
                return status;
            }

            connection.Setups.TryRemove(setup.Session.Id, out _);
            if (status == NtStatus.Success) status = await SessionCompletion.RunAsync(request, asked, setup, step);
            if (status != NtStatus.Success) await FailAsync(setup);
            return status;
        }
        finally
        {
            setup.Exit();
        }
    }

    // The sequence the request belongs to, or a new one.
    private static NtStatus Find(SmbRequest request, out SetupArguments asked, out SetupInProgress setup)
    {
        setup = null!;
        asked = default;
        var connection = request.Connection;
        if (request.IsCompound || !SessionSetupRequest.TryParse(request.Message.Span, out var parsed))
            return NtStatus.InvalidParameter;

        asked = SetupArguments.Of(request, parsed);
        if (request.Server.Options.Encryption == EncryptionPolicy.Required && !connection.Negotiation.CanEncrypt)
            return NtStatus.AccessDenied;

        if (connection.Setups.TryGetValue(request.Header.SessionId, out var known))
        {
            setup = known;
            var binds = (asked.Flags & SessionSetupFlags.Binding) != 0;
            if (binds != (known.Kind == SetupKind.Bind)) return NtStatus.RequestNotAccepted;

            // Every request of a binding, not only the first, must be signed with the session key.
            return !binds || request.IsElementVerified ? NtStatus.Success : NtStatus.AccessDenied;
        }

        if (connection.Setups.Count + connection.SessionCount >= request.Server.Limits.SessionsOfConnectionMax)
            return NtStatus.InsufficientResources;

        var status = Begin(request, asked, out setup);
        if (status == NtStatus.Success) connection.Setups[setup.Session.Id] = setup;
        return status;
    }

    private static NtStatus Begin(SmbRequest request, in SetupArguments asked, out SetupInProgress setup)
    {
        setup = null!;
        var connection = request.Connection;
        if ((asked.Flags & SessionSetupFlags.Binding) != 0)
        {
            var status = SessionBinding.Check(request, out var bound);
            if (status == NtStatus.Success) setup = SetupInProgress.Begin(bound!, SetupKind.Bind, connection);
            return status;
        }

        if (request.Header.SessionId == 0)
        {
            var made = request.Server.Sessions.Add(id => new SmbSession(id, connection));
            setup = SetupInProgress.Begin(made, SetupKind.New, connection);
            return NtStatus.Success;
        }

        if (!request.Server.Sessions.TryGet(request.Header.SessionId, out var session)
            || session.State != SmbSessionState.Valid
            || session.ChannelOf(connection) is null)
        {
            return NtStatus.UserSessionDeleted;
        }

        setup = SetupInProgress.Begin(session, SetupKind.Reauthenticate, connection);
        return NtStatus.Success;
    }

    private static async ValueTask FailAsync(SetupInProgress setup)
    {
        // A failed reauthentication ends the session. A failed binding changes nothing.
        if (setup.Kind == SetupKind.Reauthenticate)
            await setup.Session.Server.EndSessionAsync(setup.Session, keepsDurable: false);
        else
            setup.Abandon();
    }
}
