using System.Runtime.CompilerServices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>Deletion on close: marks a name or stream, and removes it when its last open is closed.</summary>
public readonly struct OpenDeletion(Open open)
{
    /// <summary>The open was created with FILE_DELETE_ON_CLOSE: closing it sets the mark.</summary>
    public bool OnClose => (open.Options & OpenOptions.DeleteOnClose) != 0;

    /// <summary>The name that was opened, or the stream, is removed with its last open.</summary>
    public bool IsPending => (open.IsStream && Content.DeletePending) || Name.DeletePending || open.Link is { IsDeletePending: true };

    /// <summary>True after <see cref="KeepStreamIf"/> on any open of the stream.</summary>
    public bool MayRemoveStream
    {
        get
        {
            lock (Content.Sync) return Content.IsKept is not null;
        }
    }

    private OpenedContent Content => open.Content;

    private OpenedName Name => open.OpenedName;

    private bool IsNonEmptyDirectory => open.IsDirectory && !open.Table.Names.IsEmptyDirectory(open.File);

    private Action<MutationContext>? Erase => open.Persistence is { } persistence ? persistence.Erase : null;

    /// <summary>
    /// Sets or clears the mark (MS-FSA 2.1.5.14.3). CannotDelete for read-only files, NotEmpty for directories with entries. Waits
    /// until other clients have closed the opens that they only cache. Closed when the open was closed meanwhile, Cancelled when the
    /// wait was cancelled.
    /// </summary>
    /// <param name="pending">Called before the request waits.</param>
    public async ValueTask<FileStatus> SetPendingAsync(bool deletes, Action? pending = null, CancellationToken cancellation = default)
    {
        if (open.Link is { } link && !open.IsStream) return await link.SetDeletePendingAsync(deletes, pending, cancellation);
        if (!deletes) return await MarkAsync(false);
        if ((open.Name.IsEmpty && !open.IsStream) || open.Names.IsServedRoot) return FileStatus.AccessDenied;

        var attributes = await open.Tree.Attributes.GetAsync(open.File, cancellation);
        if (attributes.Status != FileStatus.Ok) return attributes.Status;
        if ((attributes.Attributes.Dos & DosAttributes.ReadOnly) != 0) return FileStatus.CannotDelete;
        if (IsNonEmptyDirectory) return FileStatus.NotEmpty;

        var status = await open.Table.YieldHandlesAsync(open, pending, cancellation);
        return status == FileStatus.Ok ? await MarkAsync(true) : status;
    }

    /// <summary>
    /// Has the stream removed with its last open unless <paramref name="isKept"/> returns true. It is called with the last open, when
    /// the stream can no longer be opened, and must not throw.
    /// </summary>
    public void KeepStreamIf(Func<Open, ValueTask<bool>> isKept)
    {
        if (!open.IsStream) return;

        lock (Content.Sync) Content.IsKept = isKept;
    }

    /// <summary>Detaches an open that is being closed. If it was the last one of a marked name or stream, removes that.</summary>
    /// <param name="isModified">The content was changed through the open.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<FileStatus> DetachAndRemoveAsync(bool isModified)
    {
        var marks = OnClose && !IsNonEmptyDirectory;
        var (removal, status) = Content.File.PersistentOpens == 0 ? (DetachLocked(marks), FileStatus.Ok) : await DetachDurablyAsync(marks);
        if (marks && open.IsDirectory) open.Tree.Watches.NoteDeleted(open.File);

        if (removal is { OfStream: true, OfName: false }) status = await RemoveStreamAsync(removal.IsKept);
        if (removal.OfName) status = await RemoveNameAsync();
        else if (isModified) open.Table.BreakDirectory(open.Directory, open);

        lock (Content.Sync) Finish(removal);
        removal.Done?.SetResult();
        return status;
    }

    private Removal DetachLocked(bool marks)
    {
        lock (Content.Sync) return Detach(marks);
    }

    /// <summary>
    /// For a file with persistent opens: the effect on them is durable, and the rows of this open are deleted. If a name or stream is
    /// removed with the open, that mutation deletes the rows instead.
    /// </summary>
    private async ValueTask<(Removal Removal, FileStatus Status)> DetachDurablyAsync(bool marks)
    {
        var self = this;
        Removal? removal = null;
        var outcome = await open.Table.RecordAsync(Content.File, rows =>
        {
            var found = self.Detach(marks);
            if (found is { OfStream: false, OfName: false }) self.Erase?.Invoke(rows);
            removal = found;
        });
        lock (Content.Sync) removal ??= Detach(marks);
        return (removal.Value, StoreStatus.Of(outcome));
    }

    /// <summary>Under the lock. A name or stream that must be removed can no longer be opened afterwards.</summary>
    private Removal Detach(bool marks)
    {
        open.Detach();
        if (marks) Mark(true);

        var isLast = open.IsStream && Content.Opens.Count == 0;
        var isKept = isLast && !Content.DeletePending ? Content.IsKept : null;
        if (isKept is not null) Content.DeletePending = true;
        var ofStream = isLast && Content.DeletePending;
        var ofName = Name.DeletePending && Name.Opens == 0;
        Content.Uses++;
        Name.Opens++;
        if (!ofStream && !ofName) return default;

        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (ofStream) Content.Removal = done.Task;
        if (ofName) Name.Removal = done.Task;
        return new Removal(ofStream, ofName, done, isKept);
    }

    private void Finish(in Removal removal)
    {
        Content.Uses--;
        Name.Opens--;
        if (removal.OfStream) (Content.DeletePending, Content.Removal) = (false, null);
        if (removal.OfName) (Name.DeletePending, Name.Removal) = (false, null);
    }

    private async ValueTask<FileStatus> RemoveStreamAsync(Func<Open, ValueTask<bool>>? isKept)
    {
        if (isKept is null || !await isKept(open))
            return (await open.Tree.Streams.RemoveAsync(open.File, open.StreamName, open.Inode, open.Caller, Erase)).Status;

        return Erase is { } erase ? StoreStatus.Of(await open.Table.RecordAsync(Content.File, erase)) : FileStatus.Ok;
    }

    private async ValueTask<FileStatus> RemoveNameAsync()
    {
        var place = Name.Place;
        var caller = open.Caller with { Origin = Name.DeletedBy ?? open.Caller.Origin };
        var birthTime = open.Type == InodeType.File ? open.Attributes.ReadBirthTime() : null;
        var removed = await open.Tree.Names.RemoveAsync(place.Directory, place.Name, open.File, caller, Erase);
        if (removed.Status == FileStatus.Ok && birthTime is { } time) open.Table.Tunnel.Keep(place.Directory, place.Name, time);
        open.Table.BreakDirectory(place.Directory, open);
        return removed.Status;
    }

    /// <summary>When the file has a persistent open, the change is durable before the status is Ok.</summary>
    private async ValueTask<FileStatus> MarkAsync(bool deletes)
    {
        var status = FileStatus.Unavailable;
        if (Content.File.PersistentOpens == 0)
        {
            lock (Content.Sync) status = TryMark(deletes);
        }
        else
        {
            var self = this;
            var outcome = await open.Table.RecordAsync(Content.File, _ => status = self.TryMark(deletes));
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
        }

        if (status == FileStatus.Ok && deletes && open.IsDirectory) open.Tree.Watches.NoteDeleted(open.File);
        return status;
    }

    private FileStatus TryMark(bool deletes)
    {
        // Other opens may have the name, and their close would remove it.
        if (open.IsClosed) return FileStatus.Closed;

        Mark(deletes);
        return FileStatus.Ok;
    }

    private void Mark(bool deletes)
    {
        var marker = open;
        if (open.IsStream) Content.DeletePending = deletes;
        else (Name.DeletePending, Name.DeletedBy) = (deletes, open.Caller.Origin);
        Content.File.NoteChange(other => marker.IsStream ? other.Content == marker.Content : other.OpenedName == marker.OpenedName);
    }

    /// <summary>What is removed with an open. <paramref name="Done"/> completes afterwards.</summary>
    private readonly record struct Removal(bool OfStream, bool OfName, TaskCompletionSource? Done, Func<Open, ValueTask<bool>>? IsKept);
}
