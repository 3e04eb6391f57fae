using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Telemetry.Audit;

/// <summary>The TLS options for a syslog server: the trusted CA and the client certificate.</summary>
internal static class SyslogTls
{
    public static SslClientAuthenticationOptions OptionsOf(SyslogTarget target, string host)
    {
        var options = new SslClientAuthenticationOptions { TargetHost = host, ClientCertificateContext = IdentityOf(target) };
        if (target.Authority.Length > 0)
        {
            options.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPem(target.Authority);
        }

        return options;
    }

    private static SslStreamCertificateContext? IdentityOf(SyslogTarget target)
    {
        if (target is not { Certificate: { } certificate, Key: { } key }) return null;

        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(certificate, key), chain, offline: true);
    }
}
