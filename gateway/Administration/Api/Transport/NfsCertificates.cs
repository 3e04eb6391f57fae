using System.Collections.Concurrent;
using System.Net;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets.Tls;
using Gateway.Replication.Links;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api.Transport;

/// <summary>Chooses what NFS presents over TLS: the configured certificate, or one of the cluster's own authority. Any thread.</summary>
internal sealed class NfsCertificates
{
    private const int IdentitiesMax = 256;

    private readonly ConcurrentDictionary<Choice, TlsIdentity> _identities = new();
    private readonly NfsTlsOptions _options;
    private readonly ClusterSecret _secret;
    private readonly TimeProvider _time;
    private readonly ReloadedFiles<NfsCertificate>? _given;
    private readonly ReloadedFiles<string>? _authorities;

    /// <exception cref="StartException">A configured file cannot be used.</exception>
    public NfsCertificates(NfsTlsOptions options, ClusterSecret secret, TimeProvider time, ILogger logger)
    {
        (_options, _secret, _time) = (options, secret, time);
        if (options is { CertificateFile: { } file, KeyFile: var key })
            _given = new("--nfs-cert", file, key, () => NfsCertificate.Load(file, key), logger);
        if (options.ClientAuthorityFile is { } trusted)
            _authorities = new("--nfs-client-ca", trusted, null, () => LoadAuthorities(trusted), logger);
    }

    /// <summary>Returns the names of the cluster as they are now.</summary>
    public required Func<IEnumerable<string>> Names { private get; init; }

    /// <param name="reached">The address that the client has connected to. It may have moved here a moment ago.</param>
    public TlsIdentity Choose(IPAddress reached)
    {
        var (given, now) = (_given?.Current, _time.GetUtcNow());
        var names = given is null ? string.Join(' ', Names().Concat(_options.Names).Append(reached.ToString()).Distinct()) : "";

        // A handshake may be about to use one of them, so they are left to their finalizers.
        if (_identities.Count >= IdentitiesMax) _identities.Clear();
        return _identities.GetOrAdd(
            new Choice(given, names, _authorities?.Current, now.Year, now.Month),
            choice => (given ?? NfsCertificate.Make(_secret, names.Split(' '), now)).ToIdentity(choice.Authorities));
    }

    /// <summary>Omits the cluster's own certificates, which are renewed monthly.</summary>
    public IEnumerable<CertificateReport> ListGiven(string gateway) =>
        _given?.Current is { } given ? [CertificateReport.Of("nfs", gateway, given.From, given.Until, _time.GetUtcNow())] : [];

    private string LoadAuthorities(string file)
    {
        var authorities = File.ReadAllText(file);
        NfsCertificate.Make(_secret, ["localhost"], _time.GetUtcNow()).ToIdentity(authorities).Dispose();
        return authorities;
    }

    private sealed record Choice(NfsCertificate? Given, string Names, string? Authorities, int Year, int Month);
}
