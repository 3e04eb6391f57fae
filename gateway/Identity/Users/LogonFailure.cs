namespace Gateway.Identity.Users;

/// <summary>Why a logon failed. For counters and the log; it is not reported to clients.</summary>
internal enum LogonFailure
{
    None,

    /// <summary>A token that is not valid SPNEGO, NTLM or Kerberos, or that comes out of order.</summary>
    Malformed,

    /// <summary>Client and server have no mechanism in common.</summary>
    NoCommonMechanism,

    /// <summary>LM or NTLMv1.</summary>
    LegacyResponse,
    UnknownUser,
    WrongPassword,
    Disabled,

    /// <summary>The messages, or the choice of the mechanism, were modified in transit.</summary>
    Altered,

    /// <summary>There were too many failures before.</summary>
    Throttled,

    /// <summary>The user's secret cannot be decrypted, or the control plane is unreachable.</summary>
    Unavailable,

    /// <summary>The client needs a ticket, and has come without one.</summary>
    NoTicket,

    /// <summary>The ticket is for another server, or its holder is of another domain.</summary>
    ForeignTicket,

    /// <summary>The ticket is encrypted with a key that the cluster does not have.</summary>
    UnknownKey,
    TicketExpired,
    ClockSkew,
    Replayed,

    /// <summary>An export needs TLS or a certificate, and the client has come without.</summary>
    NoTls,
    TlsHandshake,
}
