using System.Runtime.CompilerServices;

namespace Gateway.FileSystem.Opens;

/// <summary>Takes an open out of the table when it is closed or revoked.</summary>
internal readonly struct OpenClosing(Open open)
{
    private OpenedContent Content => open.Content;

    private OpenedName Name => open.OpenedName;

    private OpenDeletion Deletion => open.Deletion;

    /// <summary>Undoes an open whose request has failed.</summary>
    public void Revoke()
    {
        bool isMarked;
        lock (Content.Sync)
        {
            isMarked = Name.DeletePending || Content.DeletePending;
            if (!isMarked) Detach();
        }

        // Another open has left the removal to the last one, which may be this one.
        if (isMarked)
        {
            _ = open.CloseAsync().AsTask();
            return;
        }

        if (Deletion.Erase is { } erase) _ = open.Table.RecordAsync(Content.File, erase).AsTask();
        open.Table.Left(open);
    }

    /// <summary>Removes the open from everything that other opens see. Called once, under the lock of the file.</summary>
    private void Detach()
    {
        Content.Opens.Remove(open);
        Content.Locks.RemoveAll(open);
        Name.Opens--;
        open.Persistence?.Detach();
        open.Caching.Release();
        Content.Signal();
    }

    /// <summary>Detaches an open that is being closed. If it was the last one of a marked name or stream, removes that.</summary>
    /// <param name="isModified">The content was changed through the open.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FileStatus> DetachAndRemoveAsync(bool isModified)
    {
        var marks = Deletion.OnClose && !await Deletion.IsNonEmptyDirectoryAsync();
        var (removal, status) = TryDetachInMemory(marks) is { } found ? (found, FileStatus.Ok) : await DetachDurablyAsync(marks);
        if (marks && open.IsDirectory) open.Tree.Watches.NoteDeleted(open.File);

        if (removal is { OfStream: true, OfName: false }) status = await Deletion.RemoveStreamAsync(removal.IsKept);
        if (removal.OfName) status = await open.Names.RemoveAsync();
        else if (isModified) open.Table.BreakDirectory(open.Directory, open);

        // A refused removal has not deleted the rows of the open. If the volume is unavailable, the client may repeat the close.
        if (removal.Done is not null && status is not (FileStatus.Ok or FileStatus.Unavailable)) await Deletion.EraseAsync();

        lock (Content.Sync) Finish(removal);
        removal.Done?.SetResult();
        return status;
    }

    /// <summary>Null when the close changes rows: those of this open, or the mark for deletion in those of others.</summary>
    private Removal? TryDetachInMemory(bool marks)
    {
        lock (Content.Sync) return open.IsRecorded || (marks && Content.File.PersistentOpens > 0) ? null : Detach(marks);
    }

    /// <summary>
    /// For a file with persistent opens: the effect on them is durable, and the rows of this open are deleted. If a name or stream is
    /// removed with the open, that mutation deletes the rows of a persistent open instead. Those of a saved one cannot wait: other clients
    /// no longer break its lease.
    /// </summary>
    private async ValueTask<(Removal Removal, FileStatus Status)> DetachDurablyAsync(bool marks)
    {
        var (self, isPersistent) = (this, open.IsPersistent);
        Removal? removal = null;
        var outcome = await open.Table.RecordAsync(Content.File, rows =>
        {
            var found = self.Detach(marks);
            if (!isPersistent || found is { OfStream: false, OfName: false }) self.Deletion.Erase?.Invoke(rows);
            removal = found;
        });
        var hasRun = removal is not null;
        lock (Content.Sync) removal ??= Detach(marks);
        if (!hasRun && !isPersistent && open.IsRecorded) open.Table.Saver.EraseLater(open);
        return (removal.Value, StoreStatus.Of(outcome));
    }

    /// <summary>Under the lock. A name or stream that must be removed can no longer be opened afterwards.</summary>
    private Removal Detach(bool marks)
    {
        Detach();
        if (marks) Deletion.Mark(true);

        var isLast = open.IsStream && Content.Opens.Count == 0;
        var isKept = isLast && !Content.DeletePending ? Content.IsKept : null;
        if (isKept is not null) Content.DeletePending = true;
        var ofStream = isLast && Content.DeletePending;
        var ofName = Name.DeletePending && Name.Opens == 0;
        Content.Uses++;
        Name.Uses++;
        if (!ofStream && !ofName) return default;

        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (ofStream) Content.Removal = done.Task;
        if (ofName) Name.Removal = done.Task;
        return new Removal(ofStream, ofName, done, isKept);
    }

    private void Finish(in Removal removal)
    {
        Content.Uses--;
        Name.Uses--;
        if (removal.OfStream) (Content.DeletePending, Content.Removal) = (false, null);
        if (removal.OfName) (Name.DeletePending, Name.Removal) = (false, null);
    }

    /// <summary>What is removed with an open. <paramref name="Done"/> completes afterwards.</summary>
    private readonly record struct Removal(bool OfStream, bool OfName, TaskCompletionSource? Done, Func<Open, ValueTask<bool>>? IsKept);
}
