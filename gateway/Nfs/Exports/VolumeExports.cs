using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Exports;

/// <summary>The exports of one volume that is open here. Immutable.</summary>
/// <param name="opened">The volume, and the connections that predate its opening.</param>
/// <param name="exports">Of the volume.</param>
internal sealed class VolumeExports(OpenedVolume opened, IEnumerable<Export> exports, ClaimExports claims)
{
    private readonly Export[] _exports = [.. exports.OrderBy(export => export.DirectoryNames.Count)];

    public FileTree Tree { get; } = opened.Tree;

    public bool Admits(RpcPeer peer) => claims.Admits(peer) || _exports.Any(export => export.Find(peer) is not null);

    /// <summary>
    /// The connection predates our ownership of the volume. Its requests may have been abandoned, resent, and answered by a previous owner,
    /// so they must not be executed. The client resends what it still needs.
    /// </summary>
    public bool IsOlder(RpcPeer peer) => peer.Id <= opened.NewestPeer && !peer.IsDatagram;

    // The connection's array is replaced, never modified. Several calls may read it at once, and one of two concurrent additions may be
    // lost.
    public Admission Admit(ulong exportId, RpcPeer peer, RpcCredentials credentials)
    {
        if (ClaimExports.IsRemoved(Tree, exportId)) return Admission.Stale;

        var remembered = peer.Admissions;
        foreach (var cached in remembered)
        {
            if (cached is Admission admission && admission.IsBy(this, exportId, credentials)) return admission;
        }

        if (Find(peer, exportId, out var export) is not { } client || !client.AcceptsPort(peer)) return Admission.Refused;

        var caller = client.ToCaller(credentials) with { Origin = new Origin("NFS", null, peer.Address.ToString()) };
        var admitted = new Admission(this, export, credentials, caller, client.IsReadOnly);

        // Replaces this caller's admission under earlier rules. Other admissions stay, because they record which volumes the peer has used.
        peer.Admissions =
        [
            admitted,
            .. remembered
                .Where(cached => cached is not Admission earlier || !earlier.IsFor(exportId, credentials) || earlier.Tree != Tree)
                .Take(RpcPeer.AdmissionsMax - 1),
        ];
        return admitted;
    }

    /// <summary>
    /// The rule for a client whose handle names an export; null when access is denied. For an unbound handle, which only earlier versions
    /// gave out, the export nearest to the root decides among those that admit the client.
    /// </summary>
    /// <param name="named">The export; null for an unbound handle.</param>
    public ExportClient? Find(RpcPeer peer, ulong exportId, out Export? named)
    {
        named = null;
        if (ClaimExports.DirectoryOf(exportId) is > 0 and var directory)
            return claims.Admits(peer) ? (named = ClaimExports.Find(Tree, directory))?.Find(peer) : null;

        foreach (var export in _exports)
        {
            if (export.Id == exportId) return (named = export).Find(peer);
            if (exportId == ExportHandle.Unbound && export.Find(peer) is { } client) return client;
        }

        return null;
    }
}

/// <param name="Tree">The volume.</param>
/// <param name="NewestPeer">The <see cref="RpcPeer.Id"/> of the last connection that existed when the volume was opened.</param>
internal readonly record struct OpenedVolume(FileTree Tree, long NewestPeer);
