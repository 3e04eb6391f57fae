using System.Diagnostics.CodeAnalysis;
using System.Text;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// An open of a file, directory or stream (MS-FSA 2.1.1.10, MS-SMB2 3.3.1.10): what is open, by whom, and with which rights. Its parts
/// provide the operations. Rights are checked once, when the open is created. The operations do not check <see cref="Access"/>: the
/// protocol does, because it knows the command.
/// </summary>
/// <remarks>
/// All members of all parts may be called from any thread. The lock of the opened file guards mutable state. Reads and writes take it
/// only when other clients cache or lock. Parts without state are structs, and cost no allocation.
/// </remarks>
public sealed class Open
{
    private OpenLocks? _locks;
    private volatile bool _isModified;
    private int _closed;

    internal Open(OpenedContent content, OpenedName name, OpenRequest request, InodeType type, AccessMask granted)
    {
        Content = content;
        OpenedName = name;
        HistoryPath = request.HistoryPath;
        Type = type;
        Access = granted;
        Share = request.Share;
        Options = request.Options;
        Root = request.Root;
        StreamName = request.Stream;
        Client = request.Client;
        Times = new OpenTimes(this);
        Caching = new OpenCaching(this);
        Bind(request.Holder, request.Token);
    }

    public TreeServices Tree => Table.Tree;

    /// <summary>The content that is open: the file itself, or one of its streams.</summary>
    public InodeId Inode => Content.Inode;

    /// <summary>The file or directory, also for an open of a stream.</summary>
    public InodeId File => Content.File.Inode;

    public bool IsStream => Content.IsStream;

    /// <summary>The type of <see cref="File"/>.</summary>
    public InodeType Type { get; }

    public bool IsDirectory => Type == InodeType.Directory && !IsStream;

    /// <summary>The granted rights, without generic ones.</summary>
    public AccessMask Access { get; }

    public ShareModes Share { get; }

    public OpenOptions Options { get; }

    /// <summary>What the request that created the open did to the file.</summary>
    public OpenAction Action { get; internal set; } = OpenAction.Created;

    /// <summary>The directory where the path of the request began.</summary>
    public InodeId Root { get; }

    /// <summary>The current directory of the name that was opened; for the root, the root itself.</summary>
    public InodeId Directory => OpenedName.Place.Directory;

    /// <summary>The current name; empty for the root.</summary>
    public ReadOnlyMemory<byte> Name => OpenedName.Place.Name;

    /// <summary>The name of the stream; empty for the main content.</summary>
    public ReadOnlyMemory<byte> StreamName { get; internal set; }

    public SecurityToken Token { get; internal set; }

    /// <summary>The caller for operations through this open. They do not break the caching of its holder.</summary>
    public Caller Caller { get; private set; }

    /// <summary>Identifies the client; in SMB, its ClientGuid.</summary>
    public Guid Client { get; }

    /// <summary>A durable open that is reconnected gets another holder.</summary>
    public IOpenHolder Holder { get; set; }

    public bool IsClosed => Volatile.Read(ref _closed) != 0;

    public OpenIo Data => new(this);

    public OpenMetadata Attributes => new(this);

    public OpenNaming Names => new(this);

    public OpenStreams Streams => new(this);

    public OpenDeletion Deletion => new(this);

    public OpenTimes Times { get; }

    public OpenCaching Caching { get; }

    /// <summary>Created on first use: most opens never lock.</summary>
    public OpenLocks Locks => _locks ?? Interlocked.CompareExchange(ref _locks, new OpenLocks(this), null) ?? _locks;

    /// <summary>
    /// Null unless the open has rows. That of a persistent open is set when it is admitted. That of a durable open comes and goes, in the
    /// sequencer and under the lock of the file, but not after the open was closed.
    /// </summary>
    public OpenPersistence? Persistence { get; internal set; }

    /// <summary>The client was promised that the open outlives its gateway. Other clients wait for it while it is disconnected.</summary>
    public bool IsPersistent => Persistence is { Grant.IsSaved: false };

    /// <summary>The open is persistent or saved: its changes are durable before they are acknowledged.</summary>
    public bool IsRecorded => Persistence is not null;

    /// <summary>The terms under which a durable open is saved; null for other opens.</summary>
    internal PersistentGrant? SavedGrant { get; set; }

    /// <summary>A break has found its client disconnected, and will close it. Under the lock.</summary>
    internal bool IsDoomed { get; set; }

    /// <summary>The symbolic link that was followed at the end of the path, if any. Set before the open is handed out.</summary>
    internal OpenedLink? Link { get; set; }

    internal OpenClosing Closing => new(this);

    internal OpenedContent Content { get; }

    internal OpenedName OpenedName { get; }

    internal OpenTable Table => Content.Table;

    /// <inheritdoc cref="OpenRequest.HistoryPath"/>
    internal IReadOnlyList<ReadOnlyMemory<byte>>? HistoryPath { get; }

    private bool WasForReading => Action == OpenAction.Opened && !_isModified && !IsDirectory && (Access & AccessMask.ReadData) != 0;

    /// <summary>
    /// Closes the open and releases its locks. If it is the last open of a name or stream that is marked for deletion, that is removed
    /// before this completes. Further calls do nothing. The open is closed whatever the status. It fails if the removal may not have
    /// happened, or if the open has rows and the next owner of the volume may restore it.
    /// </summary>
    public async ValueTask<FileStatus> CloseAsync()
    {
        if (Interlocked.Exchange(ref _closed, 1) != 0) return FileStatus.Ok;

        if (WasForReading) Tree.Reader.NoteCachedRead(Inode, Caller);
        await Times.SettleWriteTimeAsync();
        var status = await Closing.DetachAndRemoveAsync(_isModified);
        Table.Left(this);
        var ofLink = Link is { } link ? await link.CloseAsync() : FileStatus.Ok;

        // Another protocol may have removed the last name of the file meanwhile.
        await Tree.Mutations.EndUnnamedAsync(File);
        return status is FileStatus.Ok or FileStatus.NoEntry or FileStatus.Stale ? ofLink : status;
    }

    /// <summary>
    /// Has a durable open saved once it has lasted a while (ADR 36). Earlier versions of files cannot be, nor can an open that could delete
    /// the link by which it was opened: the row does not record the link.
    /// </summary>
    public void SaveLater(PersistentGrant grant)
    {
        if (Tree.IsHistorical || Tree.IsCopy || (Link is not null && (Access & AccessMask.Delete) != 0)) return;
        if (Encoding.UTF8.GetByteCount(grant.Share) > PersistentGrant.ShareBytesMax) return;

        SavedGrant = grant;
        Table.Saver.Add(this);
    }

    /// <summary>False when the open is being closed. Ask once its holder is connected again: no later break closes it.</summary>
    public bool MayReconnect()
    {
        lock (Content.Sync) return !IsDoomed && !IsClosed;
    }

    /// <summary>The content was changed through this open, so closing it breaks the leases on its directory.</summary>
    internal void NoteModified() => _isModified = true;

    /// <summary>The content was changed through this open.</summary>
    internal bool IsModified => _isModified;

    [MemberNotNull(nameof(Holder), nameof(Token))]
    internal void Bind(IOpenHolder holder, SecurityToken token)
    {
        Holder = holder;
        Token = token;
        Caller = token.Caller with { IsTrusted = true, Through = Times };
    }
}
