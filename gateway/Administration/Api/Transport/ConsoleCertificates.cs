using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Reports;
using Gateway.Replication.Links;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api.Transport;

/// <summary>The certificates that the API presents. A configured one is reloaded when its file changes. Any thread.</summary>
internal sealed partial class ConsoleCertificates
{
    private readonly Lock _gate = new();
    private readonly GatewayOptions _options;
    private readonly ClusterSecret _secret;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ReloadedFiles<SslStreamCertificateContext>? _given;
    private SslStreamCertificateContext? _own;
    private SslStreamCertificateContext? _named;

    /// <exception cref="StartException">The given certificate cannot be used.</exception>
    public ConsoleCertificates(GatewayOptions options, ClusterSecret secret, TimeProvider time, ILogger logger)
    {
        (_options, _secret, _time, _logger) = (options, secret, time, logger);
        if (options.Https is { CertificateFile: { } file, KeyFile: var key })
            _given = new("--https-cert", file, key, () => Load(file, key), logger);
    }

    /// <summary>Of the key that browsers see.</summary>
    public string Fingerprint => FindGiven() is { } given ? ClusterKey.FingerprintOf(given.TargetCertificate) : OwnFingerprint;

    private string OwnFingerprint => field ??= ClusterKey.FingerprintOf(_secret);

    /// <summary>Returns the names of the gateway as they are now. To be set before the port for the network opens.</summary>
    public Func<ConsoleNames>? Names { private get; set; }

    /// <summary>Unless one is given, all certificates have the same key, which <c>nasgate login</c> remembers.</summary>
    /// <param name="isFromNetwork">False over loopback, where the self-signed certificate is valid.</param>
    public SslStreamCertificateContext Choose(string serverName, bool isFromNetwork = false) => serverName == ClusterKey.ServerName
        ? FindOwn(ref _own, "console.crt", null)
        : FindGiven() ?? (isFromNetwork && Names is { } names
            ? FindOwn(ref _named, "console-network.crt", names())
            : FindOwn(ref _own, "console.crt", null));

    /// <summary>The gateway's own certificates are not listed: they renew themselves.</summary>
    public IEnumerable<CertificateReport> ListGiven() => FindGiven()?.TargetCertificate is { } given
        ? [CertificateReport.Of("console", _options.Name, given.NotBefore, given.NotAfter, _time.GetUtcNow())]
        : [];

    private SslStreamCertificateContext FindOwn(ref SslStreamCertificateContext? known, string fileName, ConsoleNames? names)
    {
        lock (_gate)
        {
            if (known is not null && SelfMadeCertificate.IsCurrent(known.TargetCertificate, names, _time.GetUtcNow())) return known;

            var file = Path.Combine(_options.Process.DataDirectory, fileName);
            var made = SelfMadeCertificate.Open(file, _secret, _time.GetUtcNow(), cause => LogUnusable(_logger, file, cause), names);
            return known =
                SslStreamCertificateContext.Create(made, null, offline: true, SslCertificateTrust.CreateForX509Collection([made]));
        }
    }

    private SslStreamCertificateContext? FindGiven() => _given?.Current;

    private static SslStreamCertificateContext Load(string file, string? key)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPemFile(file);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(file, key), chain, offline: true);
    }

    [LoggerMessage(231, LogLevel.Warning, "The certificate file {File} cannot be used: {Cause}")]
    public static partial void LogUnusable(ILogger logger, string file, string cause);
}
