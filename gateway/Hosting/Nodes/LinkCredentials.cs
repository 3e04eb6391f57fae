using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Nodes;

/// <summary>Opens the certificate that a process uses for its links, and checks it.</summary>
internal static class LinkCredentials
{
    /// <inheritdoc cref="LinkTls.Open"/>
    /// <exception cref="StartException">The certificate cannot be used, or belongs to another process.</exception>
    public static LinkTls Open(
        LinkFiles files, LinkRole role, string? name, Guid? cluster, TimeProvider time, ILoggerFactory loggers)
    {
        try
        {
            return LinkTls.Open(files, role, name, cluster, time, loggers.CreateLogger<LinkTls>());
        }
        catch (CertificateException error)
        {
            throw new StartException(error.Message, error);
        }
    }
}
