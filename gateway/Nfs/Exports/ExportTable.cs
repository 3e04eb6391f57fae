using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;

namespace Gateway.Nfs.Exports;

/// <summary>All exports: what MOUNT hands out and what every request is checked against.</summary>
/// <remarks>Any thread: volumes come and go while requests run.</remarks>
internal sealed class ExportTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, OpenedVolume> _open = [];

    /// <summary>In order of declaration, each with the response to clients while it is served elsewhere.</summary>
    private readonly OrderedDictionary<string, Func<IPAddress, bool>> _declared = [];

    /// <summary>The names of volumes that were deleted and have not been recreated.</summary>
    private readonly HashSet<string> _withdrawn = [];

    private volatile IReadOnlyList<Guid> _expired = [];

    private IReadOnlyList<ExportOptions> _said;
    private HashSet<string> _stopped = [];
    private ClaimExports _claims = ClaimExports.None;
    private volatile State _state;

    /// <summary>With no volume open yet.</summary>
    /// <exception cref="ExportException">The options are invalid.</exception>
    public ExportTable(IEnumerable<ExportOptions> exports)
    {
        _said = [.. exports];
        Check(_said, _ => true);
        _state = NewState();
    }

    /// <summary>With all volumes open.</summary>
    /// <exception cref="ExportException">The options are invalid.</exception>
    public ExportTable(IEnumerable<ExportOptions> exports, IReadOnlyDictionary<string, FileTree> volumes)
        : this(exports)
    {
        Check(_said, volumes.ContainsKey);
        foreach (var (volume, tree) in volumes) Open(volume, tree);
    }

    /// <summary>Validates the options as far as possible without the volumes.</summary>
    /// <exception cref="ExportException">The options are invalid.</exception>
    public static void Check(IReadOnlyCollection<ExportOptions> exports, Func<string, bool> isVolume)
    {
        foreach (var options in exports)
        {
            if (!isVolume(options.Volume))
                throw new ExportException($"The export '{options.Path}' refers to the unknown volume '{options.Volume}'.");

            Export.Check(options);
        }

        var twice = exports.GroupBy(export => export.Path.TrimEnd('/')).FirstOrDefault(group => group.Count() > 1);
        if (twice is not null) throw new ExportException($"'{twice.Key}' is exported twice.");
    }

    /// <summary>The exports of the volumes that are open here.</summary>
    public IReadOnlyList<Export> Exports => _state.Exports;

    /// <summary>The root of NFS version 4, which leads to the exports of all volumes, and to their claims.</summary>
    public PseudoDirectory PseudoRoot => _state.PseudoRoot;

    /// <inheritdoc cref="State.LacksVolumes"/>
    public bool LacksVolumes => _state.LacksVolumes;

    /// <summary>Declares a volume, served here or elsewhere. It gets the default export unless exports are configured explicitly.</summary>
    /// <param name="volume">Its name.</param>
    /// <param name="refuses">
    /// Called for a client that wants to mount it while it is not open here. True when another gateway serves it, so that the client
    /// is refused; false when it may soon be reachable without manual action. Null for always false.
    /// </param>
    public void Declare(string volume, Func<IPAddress, bool>? refuses = null)
    {
        lock (_gate)
        {
            if (!_declared.TryAdd(volume, refuses ?? (_ => false))) return;
            _withdrawn.Remove(volume);
            _state = NewState();
        }
    }

    /// <summary>The volume was deleted. Its exports are inactive until a volume of the same name is declared.</summary>
    public void Withdraw(string volume)
    {
        lock (_gate)
        {
            _declared.Remove(volume);
            _withdrawn.Add(volume);
            _state = NewState();
        }
    }

    /// <summary>Marks these ids as deleted volumes. Their handles are stale, and are not looked for elsewhere.</summary>
    public void Expire(IReadOnlyList<Guid> ids) => _expired = ids;

    /// <summary>The effective exports: the configured ones, and the default for volumes without configuration.</summary>
    /// <param name="said">Empty if the configuration explicitly exports nothing.</param>
    public static IReadOnlyList<ExportOptions> WithDefaults(IReadOnlyList<ExportOptions> said, IEnumerable<string> volumes)
    {
        if (said.Count == 0) return said;

        foreach (var volume in volumes)
        {
            if (said.All(export => export.IsDefault() && export.Volume != volume)) said = [.. said, ExportOptions.Default(volume)];
        }

        return said;
    }

    /// <summary>
    /// Replaces the configured exports. The new rules also apply to existing handles and connections. Running requests finish under the old
    /// rules.
    /// </summary>
    /// <exception cref="ExportException">The options are invalid; nothing has changed.</exception>
    public void Replace(IReadOnlyList<ExportOptions> exports)
    {
        Check(exports, _ => true);
        lock (_gate)
        {
            _said = [.. exports];
            _state = NewState();
        }
    }

    /// <summary>Makes the exports of these volumes inactive, also for existing handles, and those of other volumes active again.</summary>
    public void SetStopped(IEnumerable<string> volumes)
    {
        lock (_gate)
        {
            _stopped = [.. volumes];
            _state = NewState();
        }
    }

    /// <summary>Replaces the machines that may use claims, also for existing handles and connections.</summary>
    public void Replace(ClaimExports claims)
    {
        lock (_gate)
        {
            _claims = claims;
            _state = NewState();
        }
    }

    /// <summary>Like <see cref="Find"/>, for a claim. A client that may not use claims does not learn which ones exist.</summary>
    public Export? FindClaim(RpcContext call, string volume, string claim, out bool isRefused)
    {
        OpenedVolume opened;
        Func<IPAddress, bool>? refuses;
        lock (_gate)
        {
            isRefused = !ClaimsOf(volume).Admits(call.Peer);
            (opened, refuses) = (_open.GetValueOrDefault(volume), _declared.GetValueOrDefault(volume));
        }

        if (isRefused) return null;
        if (opened.Tree is { } tree) return ClaimExports.Find(tree, claim);
        if (refuses is null) return null;

        isRefused = refuses(call.PeerAddress);
        if (!isRefused) call.Disconnect();
        return null;
    }

    /// <summary>The export with this path; null if there is none, or its volume is not open here.</summary>
    public Export? FindAt(PseudoDirectory place) => Exports.FirstOrDefault(export => export.Place!.Handle == place.Handle);

    /// <summary>The open volumes in which the peer may use an export or the claims.</summary>
    public IEnumerable<FileTree> VolumesOf(RpcPeer peer) => _state.Volumes.Where(one => one.Admits(peer)).Select(one => one.Tree);

    /// <summary>Starts serving the volume, on connections that are accepted from now on.</summary>
    /// <param name="volume">Its name.</param>
    /// <param name="tree">Its files.</param>
    /// <param name="newestPeer">The <see cref="RpcPeer.Id"/> of the newest connection; 0 for none.</param>
    public void Open(string volume, FileTree tree, long newestPeer = 0)
    {
        lock (_gate)
        {
            _open.Add(volume, new OpenedVolume(tree, newestPeer));
            _state = NewState();
        }
    }

    /// <summary>The volume is no longer served here: its requests end their connections.</summary>
    public void Close(string volume)
    {
        lock (_gate)
        {
            _open.Remove(volume);
            _state = NewState();
        }
    }

    /// <summary>
    /// The export with the longest path that contains this one, or null. If its volume is not open here, the client is refused when it must
    /// use another gateway. Otherwise the call closes the connection, and the client retries wherever the volume is by then.
    /// </summary>
    public Export? Find(RpcContext call, IReadOnlyList<byte[]> path, out bool isRefused)
    {
        isRefused = false;
        Export? best = null;
        var state = _state;
        foreach (var export in state.Exports)
        {
            if (!ExportPath.IsPrefix(export.PathNames, path)) continue;
            if (best is null || best.PathNames.Count < export.PathNames.Count) best = export;
        }

        var elsewhere = state.Elsewhere.Where(other => ExportPath.IsPrefix(other.Path, path)).MaxBy(other => other.Path.Count);
        if (elsewhere is null || best?.PathNames.Count >= elsewhere.Path.Count) return best;

        isRefused = elsewhere.Refuses(call.PeerAddress);
        if (!isRefused) call.Disconnect();
        return null;
    }

    /// <summary>
    /// Checks a request against the exports and opens its handle. A handle of a volume that is not served here closes the connection if any
    /// exported volume is elsewhere, because it may be that one. A connection that predates the opening of the volume is closed too.
    /// </summary>
    /// <param name="deniesWeak">False if the caller answers <see cref="Admission.TooWeak"/> itself.</param>
    public Admission Enter(RpcContext call, ReadOnlySpan<byte> handle, out InodeId inode, bool deniesWeak = true)
    {
        var admission = Enter(call, handle, out inode, out var unmet);
        if (admission == Admission.TooWeak && deniesWeak) WeakCalls.Deny(call, unmet!);
        return admission;
    }

    /// <summary>The same for a caller that answers <see cref="Admission.TooWeak"/> itself, and needs the export for that.</summary>
    public Admission Enter(RpcContext call, ReadOnlySpan<byte> handle, out InodeId inode, out Export? unmet)
    {
        (inode, unmet) = (default, null);
        if (!ExportHandle.IsWellFormed(handle)) return Admission.BadHandle;

        Span<byte> unbound = stackalloc byte[handle.Length];
        var state = _state;
        foreach (var volume in state.Volumes)
        {
            if (!ExportHandle.Names(handle, volume.Tree.VolumeId)) continue;
            if (volume.IsOlder(call.Peer))
            {
                call.Disconnect();
                return Admission.Stale;
            }

            var exportId = ExportHandle.Unbind(handle, volume.Tree.Handles, unbound);
            FileTree? past = null;
            if (!volume.Tree.Handles.TryOpen(unbound, out inode) && !volume.Tree.TryOpenHistory(unbound, out past, out inode))
                return Admission.BadHandle;

            var admission = volume.Admit(exportId, call, out unmet);
            return past is null ? admission : admission.To(past);
        }

        var mayBeElsewhere = state.Elsewhere.Count > 0 || (state.LacksVolumes && ExportHandle.IsOfClaim(handle));
        if (mayBeElsewhere && !IsExpired(handle)) call.Disconnect();
        return Admission.Stale;
    }

    private bool IsExpired(ReadOnlySpan<byte> handle)
    {
        foreach (var volumeId in _expired)
        {
            if (ExportHandle.Names(handle, volumeId)) return true;
        }

        return false;
    }

    private State NewState() => new([.. WithDefaults(_said, _declared.Keys).Where(IsActive)], _open, _declared, ClaimsOf);

    private ClaimExports ClaimsOf(string volume) => _withdrawn.Contains(volume) || _stopped.Contains(volume) ? ClaimExports.None : _claims;

    // The exports of a stopped volume stay while it is served elsewhere: they tell this gateway that unknown handles need not be stale.
    private bool IsActive(ExportOptions export) =>
        !_withdrawn.Contains(export.Volume) && !(_stopped.Contains(export.Volume) && _open.ContainsKey(export.Volume));

    // An immutable snapshot of the open volumes.
    private sealed class State
    {
        public State(
            IReadOnlyList<ExportOptions> options,
            IReadOnlyDictionary<string, OpenedVolume> open,
            IReadOnlyDictionary<string, Func<IPAddress, bool>> declared,
            Func<string, ClaimExports> claimsOf)
        {
            PseudoRoot = PseudoDirectory.Build(options, declared.Keys.Union(open.Keys).Select(volume => (volume, claimsOf(volume))));
            Exports = [.. options.Where(export => open.ContainsKey(export.Volume))
                .Select(export => new Export(export, open[export.Volume].Tree) { Place = PseudoRoot.At(Export.PathOf(export)) })];
            Volumes = [.. open.Select(one =>
                new VolumeExports(one.Value, Exports.Where(export => export.Tree == one.Value.Tree), claimsOf(one.Key)))];
            LacksVolumes = !declared.Keys.All(open.ContainsKey);
            Elsewhere = [.. options.Where(export => !open.ContainsKey(export.Volume)).Select(export =>
                new ExportElsewhere(Export.PathOf(export), declared.GetValueOrDefault(export.Volume, _ => false)))];
        }

        public IReadOnlyList<Export> Exports { get; }

        public VolumeExports[] Volumes { get; }

        public PseudoDirectory PseudoRoot { get; }

        /// <summary>True if some volume is not open here. It may have claims, even without an export.</summary>
        public bool LacksVolumes { get; }

        /// <summary>The exports whose volumes are not open.</summary>
        public IReadOnlyList<ExportElsewhere> Elsewhere { get; }
    }

    private sealed record ExportElsewhere(IReadOnlyList<byte[]> Path, Func<IPAddress, bool> Refuses);
}
