using System.Collections.Concurrent;
using System.Net;
using Gateway.Cluster.Records;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Network.Sockets.Tls;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Locks;
using Gateway.Nfs.V4;
using Gateway.Replication.Links;
using Gateway.Replication.Store;
using Gateway.Settings;
using Gateway.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Serves the volumes that this gateway owns, over all protocols. The ports are open only while there is such a volume. So a
/// gateway that owns nothing refuses connections, which clients and load balancers understand best.
/// </summary>
/// <remarks>Any thread. Adds or removes one volume at a time, but does not wait for one that is stuck while it opens or closes.</remarks>
internal sealed class FileServer(
    GatewayOptions options, ClusterSecret secret, UserDirectory users, TimeProvider time, ILoggerFactory loggers)
        : IAsyncDisposable
{
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long the other volumes wait while one closes its opens and is flushed.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(3);

    private readonly ILogger _logger = loggers.CreateLogger<FileServer>();
    private readonly SemaphoreSlim _gate = new(1);
    private readonly Lock _nfs4Gate = new();
    private readonly ConcurrentDictionary<string, FileTree> _volumes = new();
    private readonly ConcurrentDictionary<string, Task> _changing = new();
    private readonly ConcurrentDictionary<string, Func<IPAddress, bool>> _declared = new();
    private readonly ConcurrentDictionary<string, bool> _withdrawn = new();
    private volatile IReadOnlyList<Guid> _expired = [];
    private ClaimExports _claims = ClaimExports.None;
    private GatewayOptions _options = options;
    private volatile ProtocolServer? _protocols;

    /// <summary>Finds the owners of the root directories of new volumes; without it they belong to root.</summary>
    public VolumeRoots? Roots { private get; init; }

    /// <summary>Raised when the shares have changed, or a further volume is served. Handlers must not block or throw.</summary>
    public event Action? SharesChanged;

    public AuditTrail? Audit { private get; init; }

    /// <summary>The certificates of NFS over TLS. To be set before the first volume opens.</summary>
    public Func<IPAddress, TlsIdentity>? TlsIdentities { private get; set; }

    /// <inheritdoc cref="ProtocolServer.GroupNames"/>
    public Func<IReadOnlyDictionary<string, uint>>? GroupNames { private get; init; }

    /// <summary>Lists the background work of the volumes and protocols.</summary>
    public BackgroundLoops Loops { private get; init; } = new(time, loggers.CreateLogger<FileTree>());

    /// <inheritdoc cref="FileTreeOptions.Allows"/>
    public Func<FormatNeed, bool> Allows { private get; init; } = _ => true;

    /// <inheritdoc cref="FileTreeOptions.TryRaiseFormatAsync"/>
    public Func<FormatNeed, CancellationToken, Task<bool>> TryRaiseFormatAsync { private get; init; } = (_, _) => Task.FromResult(true);

    /// <summary>Opens the point from which a restore into the named volume was interrupted.</summary>
    public Func<string, BackupOrigin, CancellationToken, Task<IBackedUpFiles>>? ReopenBackup { private get; set; }

    /// <summary>Returns true for a volume that belongs at this gateway, so that its clients should wait for it here.</summary>
    public Func<string, bool> IsExpected { private get; set; } = _ => false;

    /// <inheritdoc cref="Nfs4Server.CarrierOf"/>
    public Func<IPAddress, string?> CarrierOf { private get; set; } = _ => null;

    /// <inheritdoc cref="Nfs4Server.AddressesOf"/>
    public Func<string, IEnumerable<IPAddress>> AddressesOf { private get; set; } = _ => [];

    /// <summary>Also applies to connected clients.</summary>
    public Nfs4Options Nfs4
    {
        get;
        set
        {
            lock (_nfs4Gate)
            {
                field = value;
                _protocols?.Nfs4.Options = value;
            }
        }
    }
    = new();

    /// <summary>With the current address, exports and shares.</summary>
    public GatewayOptions Options => _options;

    /// <summary>The names for which clients get tickets, the main one first.</summary>
    public IReadOnlyList<string> NamesInDomain => users.Domain.Newest?.Record.Names ?? [];

    /// <summary>The protocols that clients use; null while no volume is served.</summary>
    public ProtocolServer? Protocols => _protocols;

    /// <summary>The volumes that are served here.</summary>
    public IEnumerable<string> Volumes => _volumes.Keys;

    /// <summary>The TCP ports of NFS and SMB; none while no volume is served.</summary>
    public IEnumerable<int> Ports() => _protocols?.Ports ?? [];

    /// <summary>The files of a volume, or null when it is not served here.</summary>
    public FileTree? Find(string volume) => _volumes.GetValueOrDefault(volume);

    public bool IsStopped(string volume) => _options.StoppedVolumes.Contains(volume);

    /// <summary>
    /// Returns true if the volume, or any volume if null, is served here. The ownership is confirmed after the call began.
    /// </summary>
    public async Task<bool> ServesAsync(string? volume, CancellationToken cancellation)
    {
        foreach (var (name, tree) in _volumes)
        {
            if ((volume is null || volume == name) && await tree.ConfirmOwnedAsync(cancellation)) return true;
        }

        return false;
    }

    /// <inheritdoc cref="ExportTable.Declare"/>
    public void Declare(string volume, Func<IPAddress, bool>? refuses = null)
    {
        _withdrawn.TryRemove(volume, out _);
        _declared[volume] = refuses ?? (_ => false);
        _protocols?.Declare(volume, _declared[volume]);
    }

    /// <inheritdoc cref="ExportTable.Withdraw"/>
    public void Withdraw(string volume)
    {
        _declared.TryRemove(volume, out _);
        _withdrawn[volume] = true;
        _protocols?.Withdraw(volume);
    }

    /// <inheritdoc cref="ExportTable.Expire"/>
    public void Expire(IReadOnlyList<Guid> ids)
    {
        _expired = ids;
        _protocols?.Expire(ids);
    }

    /// <summary>Describes the clients that use a volume served here; null if there are none.</summary>
    public string? UsersOf(string volume)
    {
        if (_protocols is not { } protocols || Find(volume) is not { } tree) return null;

        var hosts = protocols.Mount.Mounts.ToList().Where(mount => VolumeAt(mount.Path) == volume)
            .Select(mount => mount.Host).Distinct().Order(StringComparer.Ordinal).ToList();
        if (hosts.Count > 0) return $"mounted by {string.Join(", ", hosts)}";

        var connections = protocols.CountUsersOf(tree);
        return connections == 0 ? null : $"connections: {connections}";
    }

    /// <summary>The paths by which clients mount a volume, even if another gateway serves it.</summary>
    public IReadOnlyList<string> PathsOf(string volume) => PathsOf(volume, _ => true);

    /// <summary>Those of them that other computers may mount.</summary>
    public IReadOnlyList<string> NetworkPathsOf(string volume) => PathsOf(volume, client => !client.IsLocal());

    /// <summary>Those of them that may be mounted at an address: on loopback by this machine, and elsewhere by other computers.</summary>
    public IReadOnlyList<string> PathsOf(string volume, HostPort place) => MountCommand.IsLocal(place)
        ? PathsOf(volume, client => client.IsLocal() || AddressRange.ParseStored(client.Match).Contains(IPAddress.Loopback))
        : NetworkPathsOf(volume);

    /// <summary>The SMB share names of a volume, even if another gateway serves it. Empty without SMB.</summary>
    public IReadOnlyList<string> SharesOf(string volume) => [.. SmbPresence.OfferedIn(_options.Smb, volume).Select(share => share.Name)];

    /// <summary>The shares and exports of the volumes that are served here whose directories cannot be used.</summary>
    public async Task<IReadOnlyList<MissingFolder>> FindMissingFoldersAsync(CancellationToken cancellation)
    {
        var missing = new List<MissingFolder>();
        foreach (var (volume, tree) in _volumes)
        {
            foreach (var folder in FoldersOf(volume))
            {
                if (await folder.FindProblemAsync(tree, cancellation) is { } problem) missing.Add(new MissingFolder(folder, problem));
            }
        }

        return missing;
    }

    /// <summary>Replaces the exports, also for connected clients.</summary>
    /// <exception cref="ExportException">The exports are invalid. Nothing has changed.</exception>
    public async Task ExportAsync(IReadOnlyList<ExportOptions> exports)
    {
        ExportTable.Check(exports, _ => true);
        await _gate.WaitAsync();
        try
        {
            _options = _options with { Exports = exports };
            foreach (var (volume, tree) in _volumes) GuardRoots(volume, tree);
            _protocols?.Export(exports);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc cref="ExportTable.Replace(ClaimExports)"/>
    public async Task ExportClaimsAsync(ClaimExports claims)
    {
        await _gate.WaitAsync();
        try
        {
            _claims = claims;
            _protocols?.Export(claims);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Replaces the SMB shares. Completes when the removed shares are closed.</summary>
    public async Task ShareAsync(IReadOnlyList<ShareOptions> shares)
    {
        Task ending;
        await _gate.WaitAsync();
        try
        {
            _options = _options with { Smb = _options.Smb with { Shares = shares } };
            foreach (var (volume, tree) in _volumes) GuardRoots(volume, tree);
            ending = _protocols?.ShareAsync(shares).AsTask() ?? Task.CompletedTask;
            await WaitBrieflyAsync(ending);
            SharesChanged?.Invoke();
        }
        finally
        {
            _gate.Release();
        }

        await ending;
    }

    /// <summary>Closes these volumes to clients as if they had no exports and shares, and opens all others.</summary>
    public async Task SetStoppedAsync(IReadOnlySet<string> volumes)
    {
        Task ending;
        await _gate.WaitAsync();
        try
        {
            if (volumes.SetEquals(_options.StoppedVolumes)) return;

            ending = _protocols?.SetStoppedAsync(volumes).AsTask() ?? Task.CompletedTask;
            await WaitBrieflyAsync(ending);
            _options = _options with { StoppedVolumes = volumes };
        }
        finally
        {
            _gate.Release();
        }

        await ending;
    }

    /// <summary>Listens on another address. Connections end, and their clients connect again.</summary>
    /// <exception cref="StartException">A port cannot be used there. The server keeps its previous address.</exception>
    public async Task MoveAsync(IPAddress address)
    {
        await _gate.WaitAsync();
        try
        {
            if (_protocols is { } protocols) await protocols.MoveAsync(address);
            _options = _options with { Listen = address };
        }
        catch (StartException)
        {
            await _protocols!.MoveAsync(_options.Listen);
            throw;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Begins to serve a volume.</summary>
    /// <exception cref="StartException">A port is in use, or the volume refuses a change that the server needs.</exception>
    public async Task OpenAsync(string volume, IVolumeStore store, CancellationToken cancellation)
    {
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await EnterAsync(volume, cancellation);
        _changing[volume] = opened.Task;
        _gate.Release();

        // Only the step that waits for no change of the volume has the gate.
        FileTree? tree = null;
        try
        {
            tree = await OpenTreeAsync(volume, store, cancellation);
            if (_options.KeepsHistory && await tree.History!.KeepFromNowAsync() is var kept and not FileStatus.Ok)
                Log.NoHistory(_logger, volume, kept);
            await ProtocolServer.PrepareAsync(tree);
            await OfferAsync(volume, tree, cancellation);
        }
        catch
        {
            if (tree is not null) await tree.DisposeAsync();
            throw;
        }
        finally
        {
            _changing.TryRemove(volume, out _);
            opened.SetResult();
        }

        await LockServer.TidyAsync(tree);
    }

    /// <summary>
    /// Stops serving a volume. A clean stop takes up to four seconds: it finishes running requests, and saves durable opens and
    /// buffered data. Any other stop leaves requests unanswered, and drops buffered data.
    /// </summary>
    /// <param name="beforeClosing">Runs after the last reply, and before clients can see that their connections end.</param>
    /// <returns>True if everything written is durable.</returns>
    public async Task<bool> CloseAsync(string volume, bool inGoodOrder, Func<Task>? beforeClosing = null)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await EnterAsync(volume, CancellationToken.None);
        if (!_volumes.TryRemove(volume, out var tree))
        {
            _gate.Release();
            return true;
        }

        _changing[volume] = closed.Task;
        try
        {
            Task<FileStatus> ending;
            try
            {
                tree.Opens.Saver.IsHandingOver = inGoodOrder;
                if (inGoodOrder && _volumes.IsEmpty) await _protocols!.DrainAsync();
                if (beforeClosing is not null) await beforeClosing();
                ending = EndAsync(_protocols!.CloseAsync(volume, tree), tree, inGoodOrder);
                await WaitBrieflyAsync(ending);
                await CloseIfIdleAsync();
            }
            finally
            {
                _gate.Release();
            }

            // Both last as long as the volume's sequencer is stuck. The other volumes must not wait for that.
            await using (tree) return await ending == FileStatus.Ok;
        }
        finally
        {
            _changing.TryRemove(volume, out _);
            closed.SetResult();
        }
    }

    /// <summary>Stops serving all volumes cleanly.</summary>
    public async Task StopAsync()
    {
        foreach (var volume in _volumes.Keys) await CloseAsync(volume, inGoodOrder: true);
        await Task.WhenAll(_changing.Values);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        if (_protocols is not null) await _protocols.DisposeAsync();
        _gate.Dispose();
    }

    private List<string> PathsOf(string volume, Func<ExportClientOptions, bool> isWanted) =>
        [.. ExportTable.WithDefaults(_options.Exports, _declared.Keys)
            .Where(export => export.Volume == volume && export.Clients.Any(isWanted)).Select(export => export.Path)];

    private async Task<FileTree> OpenTreeAsync(string volume, IVolumeStore store, CancellationToken cancellation)
    {
        var treeOptions = new FileTreeOptions
        {
            Allows = Allows,
            TryRaiseFormatAsync = TryRaiseFormatAsync,
            AddLoop = work => Loops.Add($"{work} in volume {volume}", _logger),
            RootOwner = Roots is not null && FileTree.IsNew(store) ? await Roots.FindOwnerAsync(volume, cancellation) : 0,
        };
        var tree = await FileTree.OpenAsync(
            store, treeOptions, time, loggers.CreateLogger<FileTree>(), Audit?.ListenerOf(volume),
            users.SidsOf(_options.SidAuthority ?? secret.Cluster), cancellation);
        if (ReopenBackup is { } reopen) tree.History?.Restore.UseBackups((origin, stop) => reopen(volume, origin, stop));
        return tree;
    }

    private async Task OfferAsync(string volume, FileTree tree, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            GuardRoots(volume, tree);
            var protocols = _protocols ?? Create();
            await protocols.OpenAsync(volume, tree, cancellation);
            if (protocols.Smb is { } smb) smb.IsShareExpected = IsShareExpected;
            _volumes[volume] = tree;
            SharesChanged?.Invoke();
        }
        catch
        {
            await CloseIfIdleAsync();
            throw;
        }
        finally
        {
            _gate.Release();
        }
    }

    // Takes the gate once the volume has finished opening or closing, so that it never has two trees.
    private async Task EnterAsync(string volume, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        while (_changing.TryGetValue(volume, out var changing))
        {
            _gate.Release();
            await changing.WaitAsync(cancellation);
            await _gate.WaitAsync(cancellation);
        }
    }

    private async Task<FileStatus> EndAsync(Task closingOpens, FileTree tree, bool inGoodOrder)
    {
        await closingOpens;
        if (!inGoodOrder) return FileStatus.Unavailable;

        var status = await FlushAsync(tree);
        if (status != FileStatus.Ok) Log.FlushIncomplete(_logger, status.ToString());
        return status;
    }

    // Closing opens changes their volume, which may be stuck. The caller awaits the rest without the gate.
    private static async Task WaitBrieflyAsync(Task ending) =>
        await ending.WaitAsync(EndTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task<FileStatus> FlushAsync(FileTree tree)
    {
        try
        {
            return await tree.FlushAsync().AsTask().WaitAsync(FlushTimeout);
        }
        catch (TimeoutException)
        {
            // Clients will write the data again, because the write verifier changes.
            return FileStatus.Unavailable;
        }
    }

    // Without the default share and export, which have the root of the volume.
    private IEnumerable<ServedFolder> FoldersOf(string volume)
    {
        var now = _options;
        var exports = now.Exports.Select(export => new ServedFolder(ServedFolder.Export, export.Path, export.Volume, export.Directory));
        var shares = now.Smb.Shares.Select(share => new ServedFolder(ServedFolder.Share, share.Name, share.Volume, share.Directory));
        return (now.Smb.Port == 0 ? exports : exports.Concat(shares)).Where(folder => folder.Volume == volume);
    }

    private void GuardRoots(string volume, FileTree tree)
    {
        tree.Names.Roots.Replace(FoldersOf(volume).Select(folder => folder.Directory));
        tree.Security.Limits.Share(_options.Smb.Shares.Where(share => share.Volume == volume).Select(share => share.Directory));
    }

    // A path may lie in several exports. The most specific one determines the volume.
    private string? VolumeAt(string path) => ExportTable.WithDefaults(_options.Exports, _declared.Keys)
        .Where(export => path == export.Path || path.StartsWith(export.Path.TrimEnd('/') + "/", StringComparison.Ordinal))
        .MaxBy(export => export.Path.Length)?.Volume;

    private bool IsShareExpected(string share) =>
        _declared.Keys.Any(volume =>
            !_volumes.ContainsKey(volume) && !IsStopped(volume) && IsExpected(volume)
            && SharesOf(volume).Contains(share, StringComparer.OrdinalIgnoreCase));

    // SMB cannot tell the client where the share is. So this is logged, as for a mount over NFS.
    private void NoteMissedShare(string share, IPAddress client)
    {
        foreach (var (volume, refuses) in _declared)
        {
            if (!_volumes.ContainsKey(volume) && SharesOf(volume).Contains(share, StringComparer.OrdinalIgnoreCase)) refuses(client);
        }
    }

    // Publishes the new server before it copies the declared volumes. So a volume that is declared at the same time is not missed.
    private ProtocolServer Create()
    {
        var created = new ProtocolServer(_options, secret, users, time, Loops, loggers)
        {
            ShareMissed = NoteMissedShare,
            Audit = Audit,
            TlsIdentities = TlsIdentities,
            GroupNames = GroupNames,
        };
        created.Nfs4.CarrierOf = address => CarrierOf(address);
        created.Nfs4.AddressesOf = volume => AddressesOf(volume);
        if (GroupNames is not null) created.Nfs4.Owners.Groups = GroupNames;
        _protocols = created;
        lock (_nfs4Gate) created.Nfs4.Options = Nfs4;
        created.Export(_claims);
        created.Expire(_expired);
        foreach (var withdrawn in _withdrawn.Keys) created.Withdraw(withdrawn);
        foreach (var (declared, refuses) in _declared) created.Declare(declared, refuses);
        return created;
    }

    private async Task CloseIfIdleAsync()
    {
        if (!_volumes.IsEmpty || _protocols is not { } protocols) return;
        _protocols = null;
        await protocols.DisposeAsync();
    }
}
