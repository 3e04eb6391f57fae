using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links.Tls;

/// <summary>
/// Links over TLS 1.3 with certificates of both sides. The files are looked at again every few seconds: links that are
/// opened later use what is in them then, and links whose peer would no longer be trusted end.
/// </summary>
/// <remarks>
/// Any thread. A link stays open for as long as its peer's certificate would be accepted again: an authority that is taken out
/// of the file closes what it vouched for, and so does the end of a certificate. A renewed one closes a link only shortly before that.
/// </remarks>
public sealed class LinkTls : IAsyncDisposable
{
    /// <summary>How often the files are looked at. A change counts from the second look that finds it the same.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private readonly LinkFileWatch _files;
    private readonly TlsPeers _peers;
    private readonly TimeProvider _time;
    private readonly PeriodicTimer _timer;
    private readonly Task _checking;
    private volatile LinkCertificates _current;

    private LinkTls(LinkFileWatch files, LinkCertificates first, TimeProvider time, ILogger logger)
    {
        (_files, _current, _time) = (files, first, time);
        _peers = new TlsPeers(logger);
        _timer = new PeriodicTimer(CheckInterval, time);
        _checking = CheckForEverAsync();
    }

    /// <summary>The identity in the certificate of this process.</summary>
    public LinkIdentity Identity => _current.Own;

    /// <summary>For how long the certificate is valid that it shows now.</summary>
    public CertificateTerm Term => _current.Term;

    /// <summary>When its certificate expires.</summary>
    public DateTimeOffset Expires => _current.Term.Expires;

    /// <summary>The certificates of those that links are open with, each as it was shown at the latest of its links.</summary>
    public IReadOnlyList<CertificateTerm> PeerTerms => _peers.Terms();

    internal int PeersOpen => _peers.Count;

    /// <inheritdoc cref="LinkUsage.AllowsClient"/>
    internal bool MayConnect => _current.MayConnect;

    /// <param name="files">Where the certificate is.</param>
    /// <param name="role">What this process is.</param>
    /// <param name="name">Its name; any when null.</param>
    /// <param name="cluster">Its cluster; any when null.</param>
    /// <param name="time">For validity, and the next look at the files.</param>
    /// <param name="logger">For what happens.</param>
    /// <exception cref="CertificateException">The files cannot be used, or are for another identity.</exception>
    public static LinkTls Open(LinkFiles files, LinkRole role, string? name, Guid? cluster, TimeProvider time, ILogger logger)
    {
        var watch = new LinkFileWatch(files, logger);
        var first = watch.ReadFirst(time.GetUtcNow());
        var expected = new LinkIdentity(cluster ?? first.Own.Cluster, role, name ?? first.Own.Name);
        return first.Own == expected
            ? new LinkTls(watch, first, time, logger)
            : throw new CertificateException($"{files.Certificate}: it is for {first.Own}, but this process is {expected}");
    }

    /// <summary>Refuses the certificates of these keys from now on, and ends the links that were opened with them.</summary>
    /// <param name="keys">Every revoked key, as a <see cref="KeyHash"/>.</param>
    public void Revoke(IReadOnlySet<string> keys) => _peers.Revoke(keys);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _checking;
    }

    /// <summary>The connecting side: to one node, and no other.</summary>
    /// <param name="connection">Connected; closed with the link, or when there is none.</param>
    /// <param name="node">Name that its certificate must be for.</param>
    /// <param name="outboxBytesMax">Heads that may wait for the node.</param>
    /// <param name="cancellation">Cancels the attempt.</param>
    /// <exception cref="LinkRefusedException">The node's certificate is not trusted.</exception>
    /// <exception cref="IOException">The TLS handshake failed.</exception>
    internal Task<IFrameTransport> ConnectAsync(LinkStream connection, string node, int outboxBytesMax, CancellationToken cancellation) =>
        OpenAsync(connection, LinkRole.Node, node, outboxBytesMax, cancellation);

    /// <summary>The node's side: from any gateway or node.</summary>
    /// <param name="connection">Where a TLS handshake begins.</param>
    /// <param name="outboxBytesMax">Heads that may wait for the gateway.</param>
    /// <param name="cancellation">Cancels the attempt.</param>
    /// <exception cref="LinkRefusedException">The gateway's certificate is not trusted, or it has none.</exception>
    /// <exception cref="IOException">The TLS handshake failed.</exception>
    internal Task<IFrameTransport> AcceptAsync(LinkStream connection, int outboxBytesMax, CancellationToken cancellation) =>
        OpenAsync(connection, peer: null, name: null, outboxBytesMax, cancellation);

    /// <summary>Looks at the files and at the peers, once.</summary>
    internal void Check()
    {
        var now = _time.GetUtcNow();
        var renewed = _files.TryReadChange(_current, now);
        if (renewed is not null) _current = renewed;
        _files.WarnOfEnd(_current.Term, now);
        _peers.EndRefused(_current, renewed is not null, now);

        // One at each look, so that a volume keeps its majority.
        _peers.EndOutdated(_current.Term, now);
    }

    private async Task CheckForEverAsync()
    {
        while (await _timer.WaitForNextTickAsync()) Check();
    }

    private async Task<IFrameTransport> OpenAsync(
        LinkStream connection, LinkRole? peer, string? name, int outboxBytesMax, CancellationToken cancellation)
    {
        var certificates = _current;
        var now = _time.GetUtcNow();
        var (stream, credentials) = await new TlsHandshake(certificates, peer, name, now).RunAsync(connection, cancellation);
        var entry = _peers.Add(credentials, certificates.Term, stream, connection.Dispose);
        if (_peers.IsRevoked(credentials))
        {
            entry.Dispose();
            throw new LinkRefusedException(LinkRefusal.Certificate, TlsPeers.RevokedCause);
        }

        // Certificates that were reloaded meanwhile may no longer trust it.
        if (!ReferenceEquals(_current, certificates)) _peers.EndIfRefused(entry, _current, now);
        return new StreamTransport(stream, stream, outboxBytesMax, entry)
        {
            Established = connection.Trust,
            IsPeerNode = credentials.Identity.Role == LinkRole.Node,
        };
    }
}
