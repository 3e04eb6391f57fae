using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links.Tls;

// Log messages of certificates: event ids 3020 to 3039.
internal static partial class Log
{
    [LoggerMessage(3020, LogLevel.Information, "The certificate of {Identity} was reloaded and is valid until {Expires:u}.")]
    public static partial void CertificatesRead(ILogger logger, LinkIdentity identity, DateTimeOffset expires);

    [LoggerMessage(3021, LogLevel.Error, "The changed certificates cannot be used; the previous ones remain in effect: {Cause}")]
    public static partial void CertificatesNotRead(ILogger logger, string cause);

    [LoggerMessage(3022, LogLevel.Warning, "The certificate of {Identity} expires at {Expires:u}: renew it.")]
    public static partial void CertificateEndsSoon(ILogger logger, LinkIdentity identity, DateTimeOffset expires);

    [LoggerMessage(3023, LogLevel.Error, "The certificate of {Identity} expired at {Expires:u} and is no longer trusted.")]
    public static partial void CertificateHasEnded(ILogger logger, LinkIdentity identity, DateTimeOffset expires);

    [LoggerMessage(3025, LogLevel.Information, "The link with {Identity} is opened again, to show the renewed certificate.")]
    public static partial void Outdated(ILogger logger, LinkIdentity identity);

    [LoggerMessage(3024, LogLevel.Warning, "The link with {Identity} was closed because its certificate is no longer trusted: {Cause}.")]
    public static partial void PeerNoLongerBelieved(ILogger logger, LinkIdentity identity, string cause);
}
