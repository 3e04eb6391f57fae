using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// An open of a file, directory or stream, with the part of its state that concerns the file (MS-FSA 2.1.1.10, MS-SMB2 3.3.1.10).
/// Rights are checked once, when the open is made. Its operations do not check <see cref="Access"/>: the protocol does, because it
/// knows the command.
/// </summary>
/// <remarks>
/// All members may be called from any thread. The lock of the opened file guards what changes. Reads and writes take it only when other
/// clients cache or lock.
/// </remarks>
[SuppressMessage(
    "Maintainability", "CA1506", Justification = "The facade names the arguments and results of all operations.")]
public sealed partial class Open : IFrozenTimes
{
    private readonly OpenedName _name;
    private readonly IReadOnlyList<ReadOnlyMemory<byte>>? _historyPath;
    private OplockLevel? _breakingTo;
    private ITimer? _timer;
    private int _closed;
    private bool _lostLevelTwo;

    internal Open(OpenedContent content, OpenedName name, OpenRequest request, InodeType type, AccessMask granted)
    {
        Content = content;
        _name = name;
        _historyPath = request.HistoryPath;
        Type = type;
        Access = granted;
        Share = request.Share;
        Options = request.Options;
        Root = request.Root;
        StreamName = request.Stream;
        Token = request.Token;
        Client = request.Client;
        Holder = request.Holder;
        DeleteOnClose = (request.Options & OpenOptions.DeleteOnClose) != 0;
        Caller = request.Token.Caller with { IsTrusted = true, Through = this };
    }

    public TreeServices Tree => Content.Table.Tree;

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

    /// <summary>The directory where <see cref="PathAsync"/> begins.</summary>
    public InodeId Root { get; }

    /// <summary>The present directory of the name that was opened; for the root the root itself.</summary>
    public InodeId Directory => _name.Place.Directory;

    /// <summary>The present name; empty for the root.</summary>
    public ReadOnlyMemory<byte> Name => _name.Place.Name;

    /// <summary>The name of the stream; empty for the main content.</summary>
    public ReadOnlyMemory<byte> StreamName { get; private set; }

    public SecurityToken Token { get; private set; }

    /// <summary>The caller that operations through this open use. They do not break what the holder of the open caches.</summary>
    public Caller Caller { get; private set; }

    /// <summary>The ClientGuid of the client that made it.</summary>
    public Guid Client { get; }

    /// <summary>Receives the breaks. A durable open that is reconnected gets another holder.</summary>
    public IOpenHolder Holder { get; set; }

    /// <summary><see cref="OplockLevel.Lease"/> when there is a <see cref="Lease"/>.</summary>
    public OplockLevel Oplock { get; private set; }

    public Lease? Lease { get; private set; }

    /// <summary>The client has yet to acknowledge an oplock break.</summary>
    public bool OplockBreaking => _breakingTo is not null;

    /// <summary>The file or stream is removed when this open ends.</summary>
    public bool DeleteOnClose { get; private set; }

    /// <summary>The name that was opened, or the stream, is removed with its last open.</summary>
    public bool DeletePending =>
        (IsStream && Content.DeletePending) || _name.DeletePending || _leavingLink is { DeletePending: true };

    /// <summary>While its client is away, a break ends only what the open caches, and not the open as it does for a durable one.</summary>
    public bool IsResilient { get; set; }

    public bool IsClosed => Volatile.Read(ref _closed) != 0;

    internal OpenedContent Content { get; }

    internal OpenedName Link => _name;

    internal LeaseState Caching => Lease?.State ?? CachingRules.StateOf(Oplock);

    /// <summary>
    /// Takes the client's answer to an oplock break (MS-SMB2 3.3.5.22.1). NotBreaking when there is no break. BreakRefused for an answer
    /// to the end of level II, which takes none, and for a level that the oplock cannot fall to: the open then loses its oplock.
    /// </summary>
    public FileStatus AcknowledgeOplock(OplockLevel level)
    {
        lock (Content.Sync) return Acknowledge(level);
    }

    /// <summary>The same. For a persistent open, the change is durable before the status is Ok.</summary>
    public async ValueTask<FileStatus> AcknowledgeOplockAsync(OplockLevel level)
    {
        if (!IsPersistent) return AcknowledgeOplock(level);

        var status = FileStatus.Unavailable;
        var outcome = await Content.Table.RecordAsync(Content.File, _ => status = Acknowledge(level));
        return outcome == StoreOutcome.Ok ? status : StoreStatus.Of(outcome);
    }

    /// <summary>The names from <see cref="Root"/>. Null when the file is not below it, or is gone.</summary>
    public async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>?> PathAsync(CancellationToken cancellation = default)
    {
        if (_historyPath is not null) return _historyPath;

        var place = _name.Place;
        if (place.Name.Length == 0) return [];
        return await Tree.Paths.PathBelowAsync(Root, place.Directory, cancellation) is { } above
            ? [.. above, place.Name]
            : null;
    }

    internal void Grant(OplockLevel level) => Oplock = level;

    internal void Grant(Lease lease)
    {
        Oplock = OplockLevel.Lease;
        Lease = lease;
        lease.Add(this);
    }

    /// <summary>Asks the holder to fall back to no more than the state. Does nothing when it caches no more.</summary>
    internal void BreakCaching(LeaseState to, BreakList breaks)
    {
        if (Lease is { } lease)
        {
            lease.Break(to, breaks);
            return;
        }

        // An oplock can fall to two levels only.
        var level = (to & LeaseState.Read) == 0 ? OplockLevel.None : OplockLevel.LevelTwo;
        if (_breakingTo is not null || Oplock <= level) return;
        if (!Holder.IsConnected && !IsResilient)
        {
            if (IsPersistent) LoseReading(breaks);
            else breaks.AddEnds([this]);
            return;
        }

        breaks.Add(this, level);
        if (Oplock == OplockLevel.LevelTwo)
        {
            _lostLevelTwo = true;
            FallTo(OplockLevel.None, breaks);
            return;
        }

        _breakingTo = level;
        _timer = Content.Table.StartTimer(Expire);
    }

    /// <summary>Removes the open from everything that others see. Called once, under the lock of the file.</summary>
    internal void Detach()
    {
        Content.Opens.Remove(this);
        Content.Locks.RemoveAll(this);
        _name.Opens--;
        if (IsPersistent) Content.File.PersistentOpens--;
        StopAwaiting();
        EndBreak();
        if (Lease is { } lease)
        {
            lease.Remove(this);
            if (lease.IsUnused) Content.Table.Forget(lease);
        }

        Oplock = OplockLevel.None;
        Content.Signal();
    }

    private FileStatus Acknowledge(OplockLevel level)
    {
        if (_breakingTo is not { } asked) return _lostLevelTwo ? FileStatus.BreakRefused : FileStatus.NotBreaking;

        var isLower = level is OplockLevel.None or OplockLevel.LevelTwo || (level == OplockLevel.Exclusive && Oplock == OplockLevel.Batch);
        FallTo(level == OplockLevel.LevelTwo ? asked : OplockLevel.None);
        return isLower ? FileStatus.Ok : FileStatus.BreakRefused;
    }

    private void FallTo(OplockLevel level)
    {
        Oplock = level;
        EndBreak();
        NoteChange();
        Content.Signal();
    }

    /// <summary>The end of plain read caching needs no answer: it ends with the notice.</summary>
    private void FallTo(OplockLevel level, BreakList breaks)
    {
        Oplock = level;
        Content.Recount();
        NoteChange();
        breaks.AddRecord(Content.File);
    }

    /// <summary>
    /// Ends the caching of reads while the client is away. The client learns this when it is back. Does nothing if the client may have
    /// written data: others wait for that.
    /// </summary>
    private void LoseReading(BreakList breaks)
    {
        if (Oplock == OplockLevel.LevelTwo) FallTo(OplockLevel.None, breaks);
    }

    private void EndBreak()
    {
        _breakingTo = null;
        _timer?.Dispose();
        _timer = null;
    }

    /// <summary>The client did not answer in time (MS-SMB2 3.3.6.1).</summary>
    private void Expire()
    {
        if (IsPersistent)
        {
            _ = Content.Table.RecordAsync(Content.File, _ => LoseOplock()).AsTask();
            return;
        }

        lock (Content.Sync) LoseOplock();
    }

    private void LoseOplock()
    {
        if (_breakingTo is not null) FallTo(OplockLevel.None);
    }
}
