using System.Net;
using Gateway.FileSystem;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Spnego;
using Gateway.Telemetry.Audit;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Smb.Authentication;

/// <summary>Offers the mechanisms, and counts and audits logons. One instance per server.</summary>
/// <remarks>Threading: any.</remarks>
internal sealed class Authenticator
{
    private const int NetBiosLettersMax = 15;

    private readonly UserDirectory _users;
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
        Ntlm = new NtlmLogons(this, metrics, logger);
        DnsName = hostName;
        var label = hostName.Split('.')[0].ToUpperInvariant();
        NetBiosName = label.Length > NetBiosLettersMax ? label[..NetBiosLettersMax] : label;
    }

    /// <summary>The users that may log on.</summary>
    public UserDirectory Users => _users;

    public NtlmLogons Ntlm { get; }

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

    /// <summary>Begins a logon. Each sequence of SESSION_SETUP requests needs one, including a reauthentication.</summary>
    public LogonExchange Begin(IPAddress client) => new(this, client);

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
    public static NtStatus StatusOf(LogonFailure cause) => cause switch
    {
        LogonFailure.Disabled => NtStatus.AccountDisabled,
        LogonFailure.Altered or LogonFailure.Malformed => NtStatus.InvalidParameter,
        LogonFailure.Unavailable => NtStatus.NoLogonServers,
        LogonFailure.ClockSkew => NtStatus.TimeDifferenceAtDc,
        _ => NtStatus.LogonFailure,
    };

    public void Note(string user, IPAddress client, string result) =>
        Audit?.Note(new Origin("SMB", user, client.ToPlainText()), "logon", result);
}
