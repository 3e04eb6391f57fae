using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Watches;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem;

/// <summary>
/// The file system of one volume, over replicated rows and slices. It is the same for all protocols. Its parts provide the operations.
/// </summary>
/// <remarks>
/// <para>Threading: all members of all parts may be called from any thread at the same time. Changes of names and attributes run
/// one after another in the volume's sequencer. Reads use snapshots of committed rows, and normally complete synchronously.</para>
/// <para>Names are bytes. With a <see cref="RecordedReply"/> a change takes effect only once. Every operation may return Stale and
/// Unavailable, and every change NoSpace.</para>
/// </remarks>
[SuppressMessage("Maintainability", "CA1506", Justification = "Has all parts of the file system.")]
public sealed class FileTree : IAsyncDisposable
{
    private readonly IVolumeStore _store;
    private readonly FileContent _content;

    private FileTree(
        IVolumeStore store, FileTreeOptions options, TimeProvider clock, ILogger logger, VolumeIdentity identity,
        HistoryOrigin? past = null)
    {
        _store = store;
        Origin = past;
        VolumeId = identity.VolumeId;
        Root = new InodeId(InodeId.RootInode, identity.RootGeneration);
        Sids = new SidMap(options.SidAuthority ?? identity.VolumeId);
        Handles = past?.Seal ?? new HandleSeal(identity.VolumeId, identity.HandleKey);
        Opens = new OpenTable(this, store, options.Opens, identity, clock);
        Locks = new ByteRangeLocks(store, Opens);
        Monitors = new MonitorList(store);
        Connections = new ConnectionList(store);

        var dirty = new DirtyFiles(store, clock);
        var access = past is null ? new InodeAccess(Sids) : new HistoryAccess(past.Trees, past.Folder);
        if (past is null) History = new TreeHistory(store, new HistoryTrees(this, store, identity, clock, OpenHistory), clock);
        var volume = new VolumeContext(store, identity, access, Opens, dirty, Changes, options.LinksMax, past)
        {
            History = History,
            Audit = new TreeAudit(store, past is null ? options.Audit : null, clock),
            Quotas = new QuotaGuard(store, dirty, clock),
        };
        _content = new FileContent(store, volume, dirty, options, clock, logger);
        Mutations = new MutationRunner(store, volume, _content.WriteBack);
        Attributes = new AttributeTable(store, Mutations, _content);
        Security = new SecurityTable(store, Mutations);
        Streams = new StreamTable(store, Mutations);
        Directories = new DirectoryReader(store, volume, _content.AccessTimes);
        Paths = new PathWalker(store, volume);
        Links = new SymbolicLinks(store, Mutations);
        Inodes = new InodeMaker(Mutations, Attributes, _content.WriteBack);
        Names = new InodeNames(Mutations);
        Ranges = new FileRanges(store, _content, Attributes, volume.Quotas);
        Slices = new FileSlices(store);
        Watches = new WatchTable(Paths);
        Changes.Add(Watches);
        Changes.Add(new NameFollower(Opens));

        FileTree OpenHistory(ReadOnlyStore rows, HistoryOrigin origin) =>
            new(rows, options with { BackgroundPeriod = TimeSpan.Zero, NotesAccessTimes = false }, clock, logger, identity, origin);
    }

    public Guid VolumeId { get; }

    public InodeId Root { get; }

    /// <summary>Seals the file handles that clients get.</summary>
    public HandleSeal Handles { get; }

    /// <summary>How security descriptors name the users and groups of the volume.</summary>
    public SidMap Sids { get; }

    /// <summary>Reads content.</summary>
    public FileReader Reader => _content.Reader;

    /// <summary>Writes content, and makes it durable.</summary>
    public FileWriter Writer => _content.Writer;

    /// <summary>Holes, shared content, and space.</summary>
    public FileRanges Ranges { get; }

    /// <summary>Which files have which slices.</summary>
    public FileSlices Slices { get; }

    /// <summary>Looks up names, and lists directories.</summary>
    public DirectoryReader Directories { get; }

    /// <summary>Follows and finds paths of several names.</summary>
    public PathWalker Paths { get; }

    /// <summary>Targets of symbolic links.</summary>
    public SymbolicLinks Links { get; }

    /// <summary>Makes inodes.</summary>
    public InodeMaker Inodes { get; }

    /// <summary>Removes, renames and links inodes.</summary>
    public InodeNames Names { get; }

    public AttributeTable Attributes { get; }

    /// <summary>Named streams.</summary>
    public StreamTable Streams { get; }

    /// <summary>Rights, security descriptors and POSIX lists.</summary>
    public SecurityTable Security { get; }

    /// <summary>Opens with share modes, caching and deletion on close. NFS has none.</summary>
    public OpenTable Opens { get; }

    public ByteRangeLocks Locks { get; }

    public MonitorList Monitors { get; }

    public ConnectionList Connections { get; }

    public WatchTable Watches { get; }

    /// <summary>Reports what changes, by any protocol, to listeners.</summary>
    public TreeChanges Changes { get; } = new();

    internal MutationRunner Mutations { get; }

    internal QuotaTable Quotas => _content.Quotas;

    /// <summary>Makes the attributes of inodes.</summary>
    internal InodeView View => Mutations.Volume.View;

    /// <summary>The volume as it was earlier. Null in the past itself.</summary>
    internal TreeHistory? History { get; }

    /// <summary>Null for the present.</summary>
    internal HistoryOrigin? Origin { get; }

    /// <summary>Nothing can be changed in it.</summary>
    internal bool IsHistorical => History is null;

    /// <summary>True when nobody has opened the file system of the volume yet, according to its committed rows.</summary>
    public static bool IsNew(IVolumeStore store)
    {
        using var snapshot = store.OpenSnapshot();
        return !snapshot.TryGet(RowKeys.Volume, out _);
    }

    /// <summary>Opens the file system of a volume. If the volume is new, creates its root directory and the key of the handles.</summary>
    /// <exception cref="IOException">The store is not available.</exception>
    public static async ValueTask<FileTree> OpenAsync(
        IVolumeStore store, FileTreeOptions options, TimeProvider clock, ILogger logger,
        CancellationToken cancellation = default)
    {
        var found = new FoundVolumeMutation(options.RootOwner);
        var outcome = await store.ExecuteAsync(found, cancellation);
        if (outcome != StoreOutcome.Ok) throw new IOException($"The volume's rows cannot be read: {outcome}.");

        var tree = new FileTree(store, options, clock, logger, found.Identity);
        await tree.History!.UpgradeAsync();
        await tree.Opens.RestoreAsync();
        await tree.Mutations.EndAllUnnamedAsync();
        return tree;
    }

    /// <summary>For the root of a mount or a share: a time as a file system of its own. Any other stays as it is.</summary>
    internal FileTree StandAlone() => Origin?.Time is { } time ? Origin.Trees.At(time with { StandsAlone = true }) : this;

    /// <summary>Opens the handle of an inode as it was earlier. False when this volume did not make it.</summary>
    public bool TryOpenHistory(ReadOnlySpan<byte> handle, out FileTree past, out InodeId inode)
    {
        (past, inode) = (this, default);
        return History?.TryOpen(handle, out past, out inode) == true;
    }

    /// <summary>
    /// Completes with true once it is certain that this process owned the volume at a moment after the call. Waits as long as that
    /// is not known. Completes with false when the process has lost the volume.
    /// </summary>
    public async ValueTask<bool> ConfirmOwnedAsync(CancellationToken cancellation) =>
        await _store.ConfirmReadAsync(cancellation) == StoreOutcome.Ok;

    /// <summary>Makes everything written so far durable.</summary>
    public ValueTask<FileStatus> FlushAsync() => _content.WriteBack.FlushAllAsync();

    /// <summary>One round of the work that no request waits for; completes when it is done.</summary>
    public Task RunBackgroundRoundAsync() => _content.Background.RunRoundAsync();

    /// <summary>Ends the background work. Unstable data that was not flushed is dropped.</summary>
    public async ValueTask DisposeAsync()
    {
        Opens.StopAwaiting();
        if (History is not null) await History.Restore.DisposeAsync();
        await _content.Background.DisposeAsync();
    }
}
