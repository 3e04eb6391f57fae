using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Admin;
using Gateway.Audit;
using Gateway.Sockets;

namespace Gateway.Api.Resources;

/// <summary>A change of the syslog setting. Null keeps a value, and an empty text removes it.</summary>
/// <param name="Certificate">Goes together with its key.</param>
internal sealed record SyslogChange(string? Server = null, string? Authority = null, string? Certificate = null, string? Key = null)
{
    // The generated method would print the key too.
    public override string ToString() => Server ?? "";
}

/// <summary>Checks and stores the syslog setting.</summary>
internal static class SyslogSetting
{
    public static Task ReplaceAsync(ApiCall call, SyslogTarget target) => call.ChangeAsync(known => known with
    {
        Syslog = Apply(call, null, new SyslogChange(target.Server, target.Authority, target.Certificate, target.Key)),
    });

    /// <returns>The new setting, without its key.</returns>
    public static async Task<SyslogTarget> ChangeAsync(ApiCall call, SyslogChange change)
    {
        SyslogTarget result = null!;
        await call.ChangeAsync(known => known with { Syslog = result = Apply(call, known.Syslog, change) });
        return result with { Key = null };
    }

    private static SyslogTarget Apply(ApiCall call, SyslogTarget? old, SyslogChange change)
    {
        var server = change.Server ?? old?.Server ?? throw ApiException.Invalid("no syslog server is configured yet: specify one");
        if (!HostPort.TryParse(server, portMissing: 1, out _)) throw ApiException.Invalid($"'{server}' is not a valid host or host:port");

        var target = (old ?? new SyslogTarget(server)) with { Server = server };
        if (change.Authority is { } authority) target = target with { Authority = CertificatesIn(authority, "authority") };
        return (change.Certificate, change.Key) switch
        {
            (null, null) => target,
            ("", null or "") => target with { Certificate = null, Key = null },
            ([_, ..] certificate, [_, ..] key) => target with
            {
                Certificate = CertificatesIn(certificate, "client certificate"),
                Key = new AdminSeal(call.Gateway.Secret).SealSetting(CheckKey(certificate, key)),
            },
            _ => throw ApiException.Invalid("a client certificate and its key must be given together"),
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
            throw ApiException.Invalid($"the {what} is not a PEM certificate");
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
            throw ApiException.Invalid("the key must match the client certificate, and be in PEM without a password");
        }
    }
}
