using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Reports;
using Gateway.Telemetry.Audit;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>A change of the syslog setting. Null keeps a value, and an empty text removes it.</summary>
/// <param name="Server">The syslog server, with a port unless that is 6514.</param>
/// <param name="Certificate">The client certificate with its chain, in PEM (RFC 5425 §4.2.1). Goes together with its key.</param>
internal sealed record SyslogChange(string? Server = null, string? Authority = null, string? Certificate = null, string? Key = null)
{
    // The generated method would print the key too.
    public override string ToString() => Server ?? "";

    /// <param name="old">Null if syslog is off.</param>
    /// <returns>The new setting, with its key sealed.</returns>
    public SyslogTarget ApplyTo(SyslogTarget? old, AdminSeal seal)
    {
        var server = Server ?? old?.Server ?? throw OperationException.Invalid("no syslog server is configured yet: specify one");
        SettingOperations.RequireServer(server);
        var target = (old ?? new SyslogTarget(server)) with { Server = server };
        if (Authority is { } authority) target = target with { Authority = CertificatesIn(authority, "authority") };
        return (Certificate, Key) switch
        {
            (null, null) => target,
            ("", null or "") => target with { Certificate = null, Key = null },
            ([_, ..] certificate, [_, ..] key) => target with
            {
                Certificate = CertificatesIn(certificate, "client certificate"),
                Key = seal.SealSetting(CheckKey(certificate, key)),
            },
            _ => throw OperationException.Invalid("a client certificate and its key must be given together"),
        };
    }

    // Only the certificates are kept, even if the text had a key too.
    private static string CertificatesIn(string pem, string what)
    {
        try
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(pem);
            return certificates.Count > 0 || pem.Length == 0 ? certificates.ExportCertificatePems() : throw new CryptographicException();
        }
        catch (CryptographicException)
        {
            throw OperationException.Invalid($"the {what} is not a PEM certificate");
        }
    }

    private static string CheckKey(string certificate, string key)
    {
        try
        {
            X509Certificate2.CreateFromPem(certificate, key).Dispose();
            return key;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw OperationException.Invalid("the key must match the client certificate, and be in PEM without a password");
        }
    }
}
