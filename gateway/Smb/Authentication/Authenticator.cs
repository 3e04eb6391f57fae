using System.Net;
using Gateway.Audit;
using Gateway.FileSystem;
using Gateway.Protocol.Ntlm;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Spnego;
using Gateway.Replication.Control;
using Gateway.Sockets;
using Gateway.Telemetry;
using Gateway.Users;
using Microsoft.Extensions.Logging;

namespace Gateway.Smb.Authentication;

/// <summary>Checks NTLMv2 responses, and counts and audits all logons. One instance per server.</summary>
/// <remarks>Threading: any.</remarks>
internal sealed class Authenticator
{
    private const int NetBiosLettersMax = 15;

    private readonly UserDirectory _users;
    private readonly UserRecord _decoy;
    private readonly LogonThrottle _throttle;
    private readonly ReportedClients _legacyClients;
    private readonly GatewayMetrics _metrics;
    private readonly ILogger _logger;

    /// <param name="users">The users that may log on.</param>
    /// <param name="hostName">The name of the server.</param>
    /// <param name="metrics">Counts the logons.</param>
    /// <param name="time">The clock for delays, and for the time that is sent to clients.</param>
    /// <param name="logger">Failures and their causes.</param>
    public Authenticator(UserDirectory users, string hostName, GatewayMetrics metrics, TimeProvider time, ILogger logger)
    {
        (_users, _metrics, Time, _logger) = (users, metrics, time, logger);
        _decoy = users.MakeDecoy();
        _throttle = new LogonThrottle(time);
        _legacyClients = new ReportedClients(time);
        DnsName = hostName;
        var label = hostName.Split('.')[0].ToUpperInvariant();
        NetBiosName = label.Length > NetBiosLettersMax ? label[..NetBiosLettersMax] : label;
    }

    /// <summary>The users that may log on.</summary>
    public UserDirectory Users => _users;

    public AuditTrail? Audit { private get; init; }

    /// <summary>A share is open to clients without a password.</summary>
    public bool AdmitsGuests { get; set; }

    public string NetBiosName { get; }

    public string DnsName { get; }

    public TimeProvider Time { get; }

    /// <summary>What clients may use now, the best first.</summary>
    public SpnegoMechanism[] Mechanisms => _users.Domain.AcceptsTickets
        ? [SpnegoMechanism.MicrosoftKerberos, SpnegoMechanism.Kerberos, SpnegoMechanism.Ntlm]
        : [SpnegoMechanism.Ntlm];

    /// <summary>The mechanism hints for the NEGOTIATE response.</summary>
    public byte[] Hints => SpnegoWriter.NegotiateHints(Mechanisms);

    /// <summary>True if the logon is still valid: the user has not been disabled or removed, and the password is unchanged.</summary>
    public bool IsCurrent(AuthenticatedUser user) => _users.IsCurrent(user);

    /// <summary>Begins a logon. Each sequence of SESSION_SETUP requests needs one, including a reauthentication.</summary>
    public LogonExchange Begin(IPAddress client) => new(this, client);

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

        if (wait > TimeSpan.Zero) await Task.Delay(wait, Time, cancellation);

        var (failure, user) = await CheckAsync(attempt, cancellation);
        if (failure == LogonFailure.None)
        {
            _throttle.Succeeded(throttled, client);
            var admitted = AuthenticatedUser.Of(user!);
            Admitted(admitted, client);
            return new LogonResult(NtStatus.Success, admitted, attempt.SessionKey);
        }

        if (failure is LogonFailure.UnknownUser or LogonFailure.WrongPassword)
            _users.Tickets.AdviseOnPassword(attempt.User, attempt.Domain, client, isOwnUser: user is not null);
        return Refuse(attempt, client, failure, _throttle.Failed(throttled, client));
    }

    /// <summary>
    /// Counts and logs a failure that is not a password guess, and so causes no delay. The first, second, fourth, … failure of each cause
    /// is logged.
    /// </summary>
    /// <param name="principal">The holder of a genuine ticket, for the audit trail.</param>
    public LogonStep Refuse(IPAddress client, LogonFailure cause, string principal = "")
    {
        _metrics.LogonFailed(cause);
        if (long.IsPow2(_metrics.LogonFailuresOf(cause))) _logger.LogonRefused(client, cause);
        if (principal.Length > 0) Note(UserName.ForLog(principal), client, "denied");
        return LogonStep.Failed(StatusOf(cause));
    }

    /// <summary>Counts and audits a logon.</summary>
    public void Admitted(AuthenticatedUser user, IPAddress client)
    {
        _metrics.LoggedOn();
        _logger.LoggedOn(user.Name, client);
        Note(user.Name, client, "ok");
    }

    // Only a client that has proved who it is learns that the user is disabled.
    private static NtStatus StatusOf(LogonFailure cause) => cause switch
    {
        LogonFailure.Disabled => NtStatus.AccountDisabled,
        LogonFailure.Altered or LogonFailure.Malformed => NtStatus.InvalidParameter,
        LogonFailure.Unavailable => NtStatus.NoLogonServers,
        LogonFailure.ClockSkew => NtStatus.TimeDifferenceAtDc,
        _ => NtStatus.LogonFailure,
    };

    private void Note(string user, IPAddress client, string result) =>
        Audit?.Note(new Origin("SMB", user, client.ToPlainText()), "logon", result);

    // Takes the same steps whether or not the user exists: for an unknown user, a decoy secret is decrypted and the proof computed.
    private async ValueTask<(LogonFailure Failure, UserRecord? User)> CheckAsync(
        LogonAttempt attempt, CancellationToken cancellation)
    {
        UserRecord? user;
        try
        {
            user = await _users.FindAsync(UserName.OfClient(attempt.User, attempt.Domain), cancellation);
        }
        catch (ControlPlaneException error)
        {
            _logger.UsersUnavailable(error);
            return (LogonFailure.Unavailable, null);
        }

        var hash = new byte[NtHash.Bytes];
        var isOpen = _users.TryOpenSecret(user ?? _decoy, hash);
        var failure = attempt.Verify(hash);
        if (user is null)
            return (failure is LogonFailure.LegacyResponse or LogonFailure.Malformed ? failure : LogonFailure.UnknownUser, null);
        if (!isOpen)
        {
            _logger.SecretUnreadable(user.Name);
            return (LogonFailure.Unavailable, null);
        }

        return (failure == LogonFailure.None && user.Disabled ? LogonFailure.Disabled : failure, user);
    }

    // Other unknown names stay errors. Windows sends the name of its local user first, and asks for a password only when that fails.
    private async ValueTask<bool> IsGuestAsync(LogonAttempt attempt, CancellationToken cancellation)
    {
        if (!AdmitsGuests || !attempt.User.Equals(AuthenticatedUser.GuestName, StringComparison.OrdinalIgnoreCase)) return false;
        try
        {
            return await _users.FindAsync(AuthenticatedUser.GuestName, cancellation) is null;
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
        _metrics.LoggedOnAnonymously();
        return new LogonResult(NtStatus.Success, AuthenticatedUser.Guest, attempt.SessionKey);
    }

    private LogonResult AdmitAnonymous(LogonAttempt attempt)
    {
        if (!attempt.TryExportAnonymousKey()) return new LogonResult(NtStatus.InvalidParameter, null, []);

        _metrics.LoggedOnAnonymously();
        return new LogonResult(NtStatus.Success, AuthenticatedUser.Anonymous, attempt.SessionKey);
    }

    private LogonResult Refuse(LogonAttempt attempt, IPAddress client, LogonFailure cause, bool isWorthLogging = false)
    {
        _metrics.LogonFailed(cause);
        // Throttled attempts arrive fast enough to push other records out of the audit trail.
        if (cause != LogonFailure.Throttled) Note(UserName.ForLog(attempt.User), client, "denied");
        if (cause == LogonFailure.LegacyResponse) ReportLegacy(attempt, client);
        else if (isWorthLogging) _logger.LogonFailed(UserName.ForLog(attempt.User), client, cause);
        return new LogonResult(StatusOf(cause), null, []);
    }

    private void ReportLegacy(LogonAttempt attempt, IPAddress client)
    {
        if (!_legacyClients.TryAdd(client)) return;

        var device = attempt.Workstation.Length == 0 ? "none" : UserName.ForLog(attempt.Workstation);
        _logger.NtlmV1Refused(UserName.ForLog(attempt.User), client, device);
    }
}
