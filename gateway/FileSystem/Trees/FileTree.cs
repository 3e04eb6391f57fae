using Gateway.FileSystem.Access;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// The file system of one volume, over replicated rows and slices. It is the same for all protocols. It composes the operations of
/// <see cref="TreeServices"/> with opens, history and background work. Thread-safe.
/// </summary>
public sealed class FileTree : TreeServices, IAsyncDisposable
{
    private readonly BackgroundWork _background;

    private FileTree(
        IVolumeStore store, VolumeContext volume, OpenTable opens, HistoryOrigin? origin, FileTreeOptions options, TimeProvider clock,
        ILogger logger)
        : base(
            store, volume, origin?.Seal ?? new HandleSeal(volume.Identity.VolumeId, volume.Identity.HandleKey),
            new ByteRangeLocks(store, opens), options, clock, logger)
    {
        Origin = origin;
        Allows = options.Allows;
        Opens = opens;
        opens.Tree = this;
        Changes.Add(new NameFollower(opens));
        Jobs = new JobRunner(store, clock);
        if (origin is null) History = new TreeHistory(store, new HistoryTrees(this, store, volume.Identity, clock, OpenHistory), clock);
        Grants = new TreePermissions(this, clock);
        Claims = new TreeClaims(this);
        _background = new BackgroundWork(Content, new DetachedTrees(store, Mutations), Quotas, options, clock, logger)
        {
            Clones = Ranges.Interrupted,
            Snapshots = History is null ? null : new ScheduledSnapshots(History.Snapshots, clock),
            Losses = History?.Losses,
            Authors = History is null ? null : volume.Authors,
            Jobs = History is null ? null : Jobs,
            Grants = History is null ? null : Grants,
            Tombstones = History is null ? null : new TombstoneSweep(store, clock),
            Uploads = History is null ? null : new UploadSweep(store, Names, clock),
        };

        FileTree OpenHistory(ReadOnlyStore rows, HistoryOrigin earlier) => Create(
            rows, volume.Identity, earlier, options with { BackgroundPeriod = TimeSpan.Zero, NotesAccessTimes = false }, clock, logger,
            audit: null);
    }

    /// <summary>Opens with share modes, caching and deletion on close. NFSv3 has none.</summary>
    public OpenTable Opens { get; }

    /// <inheritdoc cref="FileTreeOptions.Allows"/>
    public Func<FormatNeed, bool> Allows { get; }

    /// <summary>The history of the volume. Null in a historical tree.</summary>
    internal TreeHistory? History { get; }

    internal JobRunner Jobs { get; }

    /// <summary>Changes of permissions by administrators.</summary>
    internal TreePermissions Grants { get; }

    /// <summary>Only for the live tree.</summary>
    internal TreeClaims Claims { get; }

    /// <summary>Null for the live tree.</summary>
    internal HistoryOrigin? Origin { get; }

    /// <summary>True when the file system of the volume has never been opened, according to its committed rows.</summary>
    public static bool IsNew(IVolumeStore store)
    {
        using var snapshot = store.OpenSnapshot();
        return !snapshot.TryGet(RowKeys.Volume, out _);
    }

    /// <summary>Opens the file system of a volume. If the volume is new, creates its root directory and the key of the handles.</summary>
    /// <exception cref="IOException">The store is not available.</exception>
    /// <param name="audit">Receives the events for the audit trail; null for none.</param>
    /// <param name="sids">Those of the cluster. Null derives them from the volume's id.</param>
    internal static async ValueTask<FileTree> OpenAsync(
        IVolumeStore store, FileTreeOptions options, TimeProvider clock, ILogger logger, AuditListener? audit = null, SidMap? sids = null,
        CancellationToken cancellation = default)
    {
        if (store.IsCopy) return OpenCopy(store, options, clock, logger, audit, sids);

        var found = new InitializeVolumeMutation(options.RootOwner);
        var outcome = await store.ExecuteAsync(found, cancellation);
        if (outcome != StoreOutcome.Ok) throw new IOException($"Cannot read the metadata of the volume: {outcome}.");

        var tree = Create(store, found.Identity, origin: null, options, clock, logger, audit, sids);
        await tree.Ranges.Interrupted.RestoreAsync(cancellation);
        if (tree.Claims.Table.Top != 0) tree.Names.Roots.GuardClaims();
        await tree.History!.UpgradeAsync();
        await tree.Mutations.Volume.Authors.BeginAsync(cancellation);
        tree.Opens.Leased.Restore();
        await tree.Opens.RestoreAsync();
        await tree.Mutations.EndAllUnnamedAsync();
        return tree;
    }

    /// <summary>The file system that a name has led into. Null if the inode is in the same one as the name.</summary>
    public static FileTree? Of(in InodeAttributes found) => (FileTree?)found.Into;

    /// <summary>
    /// For the root of a mount or a share: a point in time as a separate file system. Any other tree is returned unchanged.
    /// </summary>
    internal FileTree StandAlone() => Origin?.Time is { } time ? Origin.Trees.At(time with { StandsAlone = true }) : this;

    /// <summary>Opens the handle of an inode in history. False when this volume did not issue it.</summary>
    public bool TryOpenHistory(ReadOnlySpan<byte> handle, out FileTree past, out InodeId inode)
    {
        (past, inode) = (this, default);
        return History?.TryOpen(handle, out past, out inode) == true;
    }

    /// <summary>True if this is an earlier state, and the history has given up a part of the file.</summary>
    internal bool IsDropped(InodeId file)
    {
        if (Origin?.Time is null) return false;
        using var present = Origin.Trees.Present.Store.OpenSnapshot();
        using var past = Store.OpenSnapshot();
        return DroppedVersions.Contains(present, past, file.Number);
    }

    /// <summary>Runs one round of the background work.</summary>
    public Task RunBackgroundRoundAsync() => _background.RunRoundAsync();

    /// <summary>Stops the background work. Unstable data that was not flushed is dropped.</summary>
    public async ValueTask DisposeAsync()
    {
        Opens.StopWaiting();
        await Ranges.Interrupted.DisposeAsync();
        await Jobs.DisposeAsync();
        if (History is not null) await History.Restore.DisposeAsync();
        await Grants.DisposeAsync();
        await _background.DisposeAsync();
    }

    /// <summary>Call when the rows of a copy have changed. What has changed is not known, so clients drop all that they cache.</summary>
    internal async Task NoteCopyChangedAsync()
    {
        Claims.Table.ForgetReady();
        await Opens.BreakAllAsync();
        Watches.OverflowAll();
    }

    internal override bool TryFindUnlisted(InodeId directory, ReadOnlySpan<byte> name, out InodeAttributes found)
    {
        found = default;
        return History?.TryFind(directory, name, out found) == true;
    }

    private protected override ValueTask<bool> TryRedirectAsync(TreeMutation refused) =>
        Origin?.Folder is SnapshotFolder folder ? FolderClaim.TryAsync(folder, refused) : ValueTask.FromResult(false);

    // The opens in the rows are not restored, and all upkeep is left to the site that owns the volume.
    private static FileTree OpenCopy(
        IVolumeStore store, FileTreeOptions options, TimeProvider clock, ILogger logger, AuditListener? audit, SidMap? sids)
    {
        VolumeIdentity identity;
        using (var rows = store.OpenSnapshot())
            identity = rows.TryGet(RowKeys.Volume, out var row) ? VolumeIdentity.Read(row) : throw new IOException("The volume is empty.");
        options = options with { BackgroundPeriod = TimeSpan.Zero, NotesAccessTimes = false };
        return Create(store, identity, origin: null, options, clock, logger, audit, sids);
    }

    private static FileTree Create(
        IVolumeStore store, VolumeIdentity identity, HistoryOrigin? origin, FileTreeOptions options, TimeProvider clock, ILogger logger,
        AuditListener? audit, SidMap? sids = null)
    {
        var opens = new OpenTable(store, options.Opens, identity, clock, options.Allows);
        var dirty = new DirtyFiles(store, clock);
        var limits = origin?.Trees.Present.Security.Limits ?? new ShareLimits(store);
        var access = origin?.Trees.AccessIn(origin.Folder)
            ?? (InodeAccess)new LimitedAccess(sids ?? new SidMap(identity.VolumeId), limits);
        var volume = new VolumeContext(store, identity, access, opens, dirty, new TreeChanges(), options.LinksMax, origin)
        {
            Limits = limits,
            Audit = new TreeAudit(store, audit, clock),
            Authors = new ChangeAuthors(store, new SipHash(identity.HandleKey), options, clock),
            Quotas = new QuotaGuard(store, dirty, clock),
        };
        return new FileTree(store, volume, opens, origin, options, clock, logger);
    }
}
