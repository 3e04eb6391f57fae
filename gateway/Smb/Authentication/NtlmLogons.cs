using System.Net;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Protocol.Ntlm;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Control;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Smb.Authentication;

/// <summary>Checks NTLMv2 responses against the cluster's own users, and admits guests. Any thread.</summary>
internal sealed class NtlmLogons(Authenticator authenticator, GatewayMetrics metrics, ILogger logger)
{
    private readonly UserRecord _decoy = authenticator.Users.MakeDecoy();
    private readonly LogonThrottle _throttle = new(authenticator.Time);
    private readonly ReportedClients _legacyClients = new(authenticator.Time);

    /// <summary>Verifies the client's response, after the delay that earlier failures impose.</summary>
    /// <param name="attempt">What the client sent.</param>
    /// <param name="client">Where from.</param>
    /// <param name="cancellation">Cancelled when the client disconnects.</param>
    public async ValueTask<LogonResult> LogOnAsync(LogonAttempt attempt, IPAddress client, CancellationToken cancellation)
    {
        if (attempt.IsAnonymous) return AdmitAnonymous(attempt);
        if (await IsGuestAsync(attempt, cancellation)) return AdmitGuest(attempt);

        var throttled = UserName.CommonPart(attempt.User);
        if (_throttle.Reserve(throttled, client) is not { } wait)
            return Refuse(attempt, client, LogonFailure.Throttled);

        if (wait > TimeSpan.Zero) await Task.Delay(wait, authenticator.Time, cancellation);

        var (failure, user) = await CheckAsync(attempt, cancellation);
        if (failure == LogonFailure.None)
        {
            _throttle.Succeeded(throttled, client);
            var admitted = AuthenticatedUser.Of(user!);
            authenticator.Admitted(admitted, client);
            return new LogonResult(NtStatus.Success, admitted, attempt.SessionKey);
        }

        if (attempt.HasResponse && failure is LogonFailure.UnknownUser or LogonFailure.WrongPassword)
            authenticator.Users.Tickets.AdviseOnPassword(attempt.User, attempt.Domain, client, isOwnUser: user is not null);
        return Refuse(attempt, client, failure, _throttle.Failed(throttled, client));
    }

    // Takes the same steps whether or not the user exists: for an unknown user, a decoy secret is decrypted and the proof computed.
    private async ValueTask<(LogonFailure Failure, UserRecord? User)> CheckAsync(
        LogonAttempt attempt, CancellationToken cancellation)
    {
        UserRecord? user;
        try
        {
            user = await authenticator.Users.FindAsync(UserName.OfClient(attempt.User, attempt.Domain), cancellation);
        }
        catch (ControlPlaneException error)
        {
            logger.UsersUnavailable(error);
            return (LogonFailure.Unavailable, null);
        }

        var hash = new byte[NtHash.Bytes];
        var isOpen = authenticator.Users.TryOpenSecret(user ?? _decoy, hash);
        var failure = attempt.Verify(hash);
        if (user is null)
            return (failure is LogonFailure.LegacyResponse or LogonFailure.Malformed ? failure : LogonFailure.UnknownUser, null);
        if (!isOpen)
        {
            logger.SecretUnreadable(user.Name);
            return (LogonFailure.Unavailable, null);
        }

        return (failure == LogonFailure.None && user.Disabled ? LogonFailure.Disabled : failure, user);
    }

    // Other unknown names stay errors. Windows sends the name of its local user first, and asks for a password only when that fails.
    private async ValueTask<bool> IsGuestAsync(LogonAttempt attempt, CancellationToken cancellation)
    {
        if (!authenticator.AdmitsGuests) return false;

        // Some libraries compute a response for the empty name, instead of logging on anonymously.
        if (attempt.User.Length == 0) return true;
        if (!attempt.User.Equals(AuthenticatedUser.GuestName, StringComparison.OrdinalIgnoreCase)) return false;
        try
        {
            return await authenticator.Users.FindAsync(AuthenticatedUser.GuestName, cancellation) is null;
        }
        catch (ControlPlaneException)
        {
            // The logon fails as that of a user does.
            return false;
        }
    }

    // Any password will do. Linux signs its requests even as a guest, and the key for that is known if the password is empty.
    private LogonResult AdmitGuest(LogonAttempt attempt)
    {
        attempt.Verify(NtHash.Of(""));
        metrics.LoggedOnAnonymously();
        return new LogonResult(NtStatus.Success, AuthenticatedUser.Guest, attempt.SessionKey);
    }

    private LogonResult AdmitAnonymous(LogonAttempt attempt)
    {
        if (!attempt.TryExportAnonymousKey()) return new LogonResult(NtStatus.InvalidParameter, null, []);

        metrics.LoggedOnAnonymously();
        return new LogonResult(NtStatus.Success, AuthenticatedUser.Anonymous, attempt.SessionKey);
    }

    private LogonResult Refuse(LogonAttempt attempt, IPAddress client, LogonFailure cause, bool isWorthLogging = false)
    {
        metrics.LogonFailed(cause);
        // Throttled attempts arrive fast enough to push other records out of the audit trail.
        if (cause != LogonFailure.Throttled) authenticator.Note(UserName.ForLog(attempt.User), client, "denied");
        if (cause == LogonFailure.LegacyResponse) ReportLegacy(attempt, client);
        else if (isWorthLogging) logger.LogonFailed(UserName.ForLog(attempt.User), client, cause);
        return new LogonResult(Authenticator.StatusOf(cause), null, []);
    }

    private void ReportLegacy(LogonAttempt attempt, IPAddress client)
    {
        if (!_legacyClients.TryAdd(client)) return;

        var device = attempt.Workstation.Length == 0 ? "none" : UserName.ForLog(attempt.Workstation);
        logger.NtlmV1Refused(UserName.ForLog(attempt.User), client, device);
    }
}
