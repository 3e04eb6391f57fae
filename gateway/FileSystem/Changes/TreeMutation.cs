using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// A change of names or attributes. With a <see cref="RecordedReply"/> it takes effect only once.
/// </summary>
/// <param name="finishes">It only finishes an earlier change, whose author stays the last one.</param>
internal abstract class TreeMutation(VolumeContext volume, Caller caller, RecordedReply? reply, bool finishes = false) : Mutation
{
    private List<ulong>? _destroyed;
    private List<InodeId>? _keptOpen;
    private List<TreeChange>? _notifications;
    private InodeRemoval? _removal;

    /// <summary>The outcome; set when the mutation has run.</summary>
    public ChangeResult Result { get; private set; } = null!;

    public Caller Caller => caller;

    public sealed override Author Author { get; } = finishes ? default : volume.Authors.Of(caller);

    public RecordedReply? Reply => reply;

    /// <summary>For the audit trail; null if there is nothing to report.</summary>
    public AuditEvent? AuditEvent { get; private set; }

    /// <summary>Inodes of the files and streams that the change removed.</summary>
    public IReadOnlyList<ulong> Destroyed => _destroyed ?? (IReadOnlyList<ulong>)[];

    /// <summary>Inodes without a name that were not removed because they were open.</summary>
    public IReadOnlyList<InodeId> KeptOpen => _keptOpen ?? (IReadOnlyList<InodeId>)[];

    /// <summary>An inode that lost a name to another inode, or by an operation without an open.</summary>
    public InodeId? Unlinked { get; private set; }

    /// <summary>An inode that was renamed without an open.</summary>
    public InodeId? Moved { get; protected set; }

    /// <summary>The last number that the change got from <see cref="PendingRemovals"/>; 0 for none.</summary>
    public long RemovalNumber { get; private set; }

    /// <summary>The sequence number of the change among the notifications; 0 when there is no listener.</summary>
    public ulong SequenceNumber { get; private set; }

    /// <summary>The notifications to send once the change is durable.</summary>
    public IReadOnlyList<TreeChange> Notifications => _notifications ?? (IReadOnlyList<TreeChange>)[];

    /// <summary>Deletes the rows of a persistent open in the same journal entry, even if the change is refused.</summary>
    public Action<MutationContext>? EraseOpen { get; init; }

    // A retransmission gets the original reply even when the store is full.
    public sealed override bool FreesSpace => reply is not null || Frees;

    public sealed override bool NeedsSpace => !Frees;

    // A new file takes about so much in the journal, two checkpoints and the history.
    public sealed override int ChargedBytes => caller.Origin is null ? 0 : 2048;

    /// <summary>The change is allowed when the nodes are full.</summary>
    protected virtual bool Frees => false;

    /// <summary>Read after the mutation has run. Null for changes that are not audited.</summary>
    protected virtual AuditSubject? Subject => null;

    protected VolumeContext Volume => volume;

    /// <inheritdoc cref="ContentMutation.Authored"/>
    protected AuthoredChange? Authored { get; private set; }

    /// <summary>True when the client has frozen the change time that SMB clients see.</summary>
    protected bool KeepsDeclared => caller.KeepsDeclared;

    /// <summary>False when another mutation completes the request and records the reply.</summary>
    protected virtual bool Records => true;

    public sealed override void Execute(MutationContext context)
    {
        if (reply is not (null or ISelfRecording) && volume.Replies.TryReplay(context, reply, out var answer))
        {
            Result = answer;
            return;
        }

        Result = (context.IsFull || IsOverReserve) && !Frees ? new ChangeResult { Status = FileStatus.NoSpace } : Change(context);
        if (Subject is { } subject) AuditEvent = volume.Audit.Describe(context, subject, caller, Result.Status);
        if (reply is ISelfRecording own)
        {
            if (Result.Status == FileStatus.Ok && Records) own.Record(context, Result);
        }
        else if (reply is not null)
        {
            if (Result.Status != FileStatus.Ok) volume.Replies.Refuse(context, reply, Result.Status);
            else if (Records) volume.Replies.Record(context, reply, Result);
        }
    }

    /// <summary>
    /// Call before the mutation runs: breaks the caching of what it changes. Operations through an open have already done that.
    /// </summary>
    public ValueTask YieldAsync(CancellationToken cancellation) =>
        caller.IsTrusted ? ValueTask.CompletedTask : YieldAsync(volume.Opens, cancellation);

    private ChangeResult Change(MutationContext context)
    {
        if (volume.Notices.IsWanted) SequenceNumber = volume.Notices.TakeSequenceNumber();
        EraseOpen?.Invoke(context);
        Authored = volume.Authors.Change(context, Author);
        var result = Run(Authored ?? context);
        Authored?.Record();
        return result;
    }

    protected virtual ValueTask YieldAsync(IOpenFiles opens, CancellationToken cancellation) => ValueTask.CompletedTask;

    protected abstract ChangeResult Run(MutationContext context);

    /// <summary>True when the caller has all of the wanted rwx bits.</summary>
    protected bool Allows(MutationContext context, ulong number, in Inode inode, uint wanted) =>
        volume.Access.Allows(context, number, inode, caller, wanted);

    protected static FileStatus LoadDirectory(MutationContext context, InodeId id, out Inode directory)
    {
        if (!InodeRows.TryGet(context, id, out directory) || (directory.Flags & InodeFlags.IsUnnamed) != 0)
            return FileStatus.Stale;
        return directory.IsDirectory ? FileStatus.Ok : FileStatus.NotDirectory;
    }

    /// <summary>Loads a directory and checks that the caller may change its entries.</summary>
    protected FileStatus LoadForChange(MutationContext context, InodeId id, out Inode directory)
    {
        var status = LoadDirectory(context, id, out directory);
        if (status != FileStatus.Ok) return status;

        return Allows(context, id.Number, directory, Permissions.Write | Permissions.Execute)
            ? FileStatus.Ok
            : FileStatus.AccessDenied;
    }

    /// <summary>A refusal, with the attributes of the directory when they are known.</summary>
    protected ChangeResult Refuse(FileStatus status, InodeId directory, in Inode inode) => new()
    {
        Status = status,
        Directory = inode.Type == 0 ? default : new InodeChange(inode.Before(), volume.View.Describe(directory.Number, inode)),
    };

    protected ChangeResult ResultOf(FileStatus status, InodeId id, in AttributesBefore before, in Inode inode) =>
        new() { Status = status, Inode = new InodeChange(before, volume.View.Describe(id.Number, inode)) };

    /// <summary>Updates the times of a directory whose entries have changed, and writes it.</summary>
    protected InodeChange PutChanged(MutationContext context, InodeId id, ref Inode directory, in AttributesBefore before)
    {
        directory.TouchContent(context.ClockNanoseconds);
        InodeRows.Put(context, id.Number, directory);
        return new InodeChange(before, volume.View.Describe(id.Number, directory));
    }

    /// <summary>
    /// Removes one link of an inode. An inode without links is destroyed; if it is open, it stays without a name until the last open is
    /// closed.
    /// </summary>
    /// <param name="directory">With <paramref name="name"/>, the link.</param>
    /// <param name="isReplaced">Another inode gets the name.</param>
    /// <param name="successor">That inode, if a client has renamed it; otherwise 0.</param>
    protected void DropLink(
        MutationContext context, ulong number, ref Inode inode, ulong directory, ReadOnlySpan<byte> name, bool isReplaced,
        ulong successor = 0)
    {
        var id = new InodeId(number, inode.Generation);
        if (isReplaced || !caller.IsTrusted) Unlinked = id;
        inode.Links--;
        if (!inode.IsDirectory && inode.Links > 0)
        {
            inode.Touch(context.ClockNanoseconds);
            InodeRows.Put(context, number, inode);
            volume.Limits.NoteUnlink(context, number, directory);
            return;
        }

        SaveTombstone(context, number, inode, directory, name, isReplaced);
        if (isReplaced || caller.Origin is null) Authored?.NoteReplaced(number, successor);
        else Authored?.NoteDeleted(number, inode);
        if (!TryBeginRemoval(id))
        {
            inode.Touch(context.ClockNanoseconds);
            UnnamedInodes.Keep(context, number, ref inode);
            return;
        }

        Destroy(context, number, inode);
    }

    /// <summary>False if the inode is in use. Either way, new opens of it wait for the commit.</summary>
    protected bool TryBeginRemoval(InodeId id)
    {
        RemovalNumber = volume.Opens.Removals.Add(id);
        if (!volume.IsInUse(id)) return true;

        (_keptOpen ??= []).Add(id);
        return false;
    }

    /// <summary>Saves the tombstone and the quota of an inode that has lost its last name.</summary>
    protected void SaveTombstone(
        MutationContext context, ulong number, in Inode inode, ulong directory, ReadOnlySpan<byte> name, bool isReplaced)
    {
        var account = WaitingQuotas.AccountOf(context, number, inode);
        if (account.Length > 0) WaitingQuotas.Keep(context, account, PathOfRemoved(context, number, directory, name));
        Tombstone.Put(context, number, inode, directory, isReplaced ? name : [], account);
    }

    /// <summary>The path at which the quota of a removed directory waits.</summary>
    protected virtual string PathOfRemoved(MutationContext context, ulong number, ulong directory, ReadOnlySpan<byte> name) =>
        InodePath.Join(InodePath.Of(context, directory), name);

    /// <summary>One instance serves everything that the mutation removes.</summary>
    protected InodeRemoval RemovalIn(MutationContext context) => _removal ??= new InodeRemoval(context);

    protected void Destroy(MutationContext context, ulong number, Inode inode)
    {
        var removal = RemovalIn(context);
        removal.Remove(number, ref inode);
        _destroyed = removal.Files;
    }

    /// <summary>Removes one stream of a file. The caller updates the inode of the file.</summary>
    protected void DestroyStream(InodeRemoval removal, ulong file, in StreamLink stream)
    {
        removal.RemoveStream(file, stream);
        _destroyed = removal.Files;
    }

    /// <summary>Reports a change of an inode by its newest name.</summary>
    protected void NotifyChange(MutationContext context, InodeId id, in Inode inode, ChangedParts parts)
    {
        if (SequenceNumber == 0 || parts == ChangedParts.None) return;
        if (ChangeNames.Describe(context, id.Number, inode, parts) is { } change) Notify(change);
    }

    /// <summary>Adds a notification. Call only while <see cref="HasListeners"/>.</summary>
    protected void Notify(TreeChange change) => (_notifications ??= []).Add(change);

    protected bool HasListeners => SequenceNumber != 0;

    /// <summary>The notification of a changed name.</summary>
    protected static TreeChange OfName(
        TreeChangeKind kind, InodeId inode, InodeType type, InodeId directory, ReadOnlyMemory<byte> name) => new()
        {
            Kind = kind,
            Parts = type == InodeType.Directory ? ChangedParts.DirectoryName : ChangedParts.FileName,
            Inode = inode,
            Type = type,
            Directory = directory,
            Name = name,
        };

    /// <summary>The notification of a removed name. Create it before the removal.</summary>
    protected static TreeChange OfRemoval(
        in NameLink link, in Inode inode, InodeId directory, ReadOnlyMemory<byte> name) =>
        OfName(TreeChangeKind.Removed, new InodeId(link.Inode, inode.Generation), inode.Type, directory, name) with
        {
            IsLastName = inode.IsDirectory || inode.Links == 1,
        };
}
