using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;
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
    public Admission Admit(ulong exportId, RpcContext call, out Export? unmet)
    {
        unmet = null;
        if (ClaimExports.IsRemoved(Tree, exportId)) return Admission.Stale;

        foreach (var cached in call.Peer.Admissions)
        {
            if (cached is Admission known && known.IsBy(this, exportId, call.Caller) && (!known.IsForLocksOnly || IsPlainLock(call)))
                return known;
        }

        return Decide(exportId, call, out unmet);
    }

    // Linux calls NLM with AUTH_SYS and in clear, whatever its mount uses. The sealed handle of the file is the proof there (ADR 50).
    private static bool IsPlainLock(RpcContext call) => call.Program == Nlm4Protocol.Program && call.Caller.Flavor == RpcAuthFlavor.Sys;

    // An unbound handle may be of any file. Unless the client gets the whole volume, it must meet the demands of every export.
    private Export? FindUnmet(Export? named, RpcContext call)
    {
        var deciding = named ?? Array.Find(_exports, export => export.DirectoryNames.Count == 0 && export.Find(call.Peer) is not null);
        return Array.Find(deciding is null ? _exports : [deciding], export => !export.Protection.Accepts(call));
    }

    private Admission Decide(ulong exportId, RpcContext call, out Export? unmet)
    {
        var (peer, credentials) = (call.Peer, call.Caller);
        unmet = null;
        if (Find(peer, exportId, out var export) is not { } client || !client.AcceptsPort(peer)) return Admission.Refused;

        unmet = FindUnmet(export, call);
        if (unmet is not null && (export is null || !IsPlainLock(call))) return Admission.TooWeak;

        // The ids of such a lock are not those of the ticket: they prove nothing, and may lack the group that has opened the file.
        var caller = client.ToCaller(call) with
        {
            IsTrusted = unmet is { Protection.NeedsTicket: true } && !client.SquashesAll,
            Origin = new Origin("NFS", call.Session?.Name, peer.Address.ToString()),
        };
        var admitted = new Admission(this, export, credentials, caller, client.IsReadOnly) { IsForLocksOnly = unmet is not null };

        // Replaces this caller's admission under earlier rules. Other admissions stay, because they record which volumes the peer has used.
        peer.Admissions =
        [
            admitted,
            .. peer.Admissions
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
