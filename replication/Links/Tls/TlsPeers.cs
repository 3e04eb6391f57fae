using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links.Tls;

/// <summary>The peers of the links that are open, to be looked at again. Their number is bounded by that of the links.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class TlsPeers(ILogger logger)
{
    public const string RevokedCause = "its machine was removed from the cluster";

    private readonly Lock _gate = new();
    private readonly HashSet<Entry> _open = [];
    private long _opened;
    private volatile IReadOnlySet<string> _revoked = new HashSet<string>();

    public int Count
    {
        get
        {
            lock (_gate) return _open.Count;
        }
    }

    /// <param name="peer">Its certificates.</param>
    /// <param name="own">The certificate that this process has shown.</param>
    /// <param name="stream">Disposed with the entry.</param>
    /// <param name="abort">Closes the connection, from any thread.</param>
    public Entry Add(PeerCredentials peer, CertificateTerm own, IDisposable stream, Action abort)
    {
        lock (_gate)
        {
            var entry = new Entry(this, ++_opened, peer, stream, abort) { Own = own };
            _open.Add(entry);
            return entry;
        }
    }

    /// <summary>One for each peer, of the latest of its links: one that was opened before shows what may have been renewed.</summary>
    public IReadOnlyList<CertificateTerm> Terms()
    {
        lock (_gate) return [.. _open.GroupBy(entry => entry.Peer.Identity).Select(links => links.MaxBy(entry => entry.Number)!.Peer.Term)];
    }

    public bool IsRevoked(PeerCredentials peer) => _revoked.Contains(peer.Key);

    /// <summary>Replaces the revoked keys, and ends the links with their holders.</summary>
    public void Revoke(IReadOnlySet<string> keys)
    {
        Entry[] entries;
        lock (_gate)
        {
            _revoked = keys;
            entries = [.. _open.Where(entry => IsRevoked(entry.Peer))];
        }

        foreach (var entry in entries)
        {
            Log.PeerNoLongerBelieved(logger, entry.Peer.Identity, RevokedCause);
            entry.Abort();
        }
    }

    /// <summary>Ends the links with all peers that are no longer trusted.</summary>
    /// <param name="certificates">The trusted authorities.</param>
    /// <param name="all">Look at all of them; else only at those that have expired.</param>
    /// <param name="now">The time.</param>
    public void EndRefused(LinkCertificates certificates, bool all, DateTimeOffset now)
    {
        Entry[] entries;
        lock (_gate) entries = [.. _open.Where(entry => all || entry.Peer.Term.Expires < now)];
        foreach (var entry in entries) EndIfRefused(entry, certificates, now);
    }

    /// <summary>
    /// Ends one link on which this process has shown a certificate that is near its end, and has been renewed since. Only the next
    /// link shows the new one to the peer.
    /// </summary>
    public void EndOutdated(CertificateTerm own, DateTimeOffset now)
    {
        Entry? oldest;
        lock (_gate)
        {
            oldest = _open.Where(entry => entry.Own.Expires < own.Expires && entry.Own.IsNearEnd(now)).MinBy(entry => entry.Number);
        }

        if (oldest is null) return;

        Log.Outdated(logger, oldest.Peer.Identity);
        oldest.Abort();
    }

    public void EndIfRefused(Entry entry, LinkCertificates certificates, DateTimeOffset now)
    {
        if (entry.Peer.WhyRefused(certificates, now) is not { } cause) return;
        Log.PeerNoLongerBelieved(logger, entry.Peer.Identity, cause);
        entry.Abort();
    }

    /// <summary>One open link; disposed with its transport.</summary>
    internal sealed class Entry(TlsPeers owner, long number, PeerCredentials peer, IDisposable stream, Action abort) : IDisposable
    {
        /// <summary>Those that were opened later have higher ones.</summary>
        public long Number { get; } = number;

        public PeerCredentials Peer { get; } = peer;

        public required CertificateTerm Own { get; init; }

        public void Abort() => abort();

        public void Dispose()
        {
            lock (owner._gate) owner._open.Remove(this);
            stream.Dispose();
        }
    }
}
