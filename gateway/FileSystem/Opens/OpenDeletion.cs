using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>Deletion on close: marks a name or stream, which <see cref="OpenClosing"/> removes with its last open.</summary>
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

    internal Action<MutationContext>? Erase => open.Persistence is { } persistence ? persistence.Erase : null;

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
        if (await IsNonEmptyDirectoryAsync()) return FileStatus.NotEmpty;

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

    /// <summary>
    /// Waits for removals in the directory. The Linux client closes files in the background, and does not wait for those closes before it
    /// removes their directory.
    /// </summary>
    internal async ValueTask<bool> IsNonEmptyDirectoryAsync()
    {
        if (!open.IsDirectory || open.Table.Names.IsEmptyDirectory(open.File)) return false;

        await open.Table.WaitForRemovalsAsync(open.File);
        return !open.Table.Names.IsEmptyDirectory(open.File);
    }

    internal async ValueTask<FileStatus> RemoveStreamAsync(Func<Open, ValueTask<bool>>? isKept)
    {
        if (isKept is null || !await isKept(open))
        {
            var removed = await open.Tree.Streams.RemoveAsync(open.File, open.StreamName, open.Inode, open.Caller, Erase);
            // No client has asked to remove a stream that is only useless, so it may stay.
            if (isKept is null || removed.Status == FileStatus.Ok) return removed.Status;
        }

        return await EraseAsync();
    }

    /// <summary>Deletes the rows of the open, if it has any, in a mutation of its own.</summary>
    internal async ValueTask<FileStatus> EraseAsync() =>
        Erase is { } erase ? StoreStatus.Of(await open.Table.RecordAsync(Content.File, erase)) : FileStatus.Ok;

    /// <summary>When the file has a persistent open, the change is durable before the status is Ok.</summary>
    private async ValueTask<FileStatus> MarkAsync(bool deletes)
    {
        var status = FileStatus.Unavailable;
        bool hasRows;
        lock (Content.Sync)
        {
            hasRows = Content.File.PersistentOpens > 0;
            if (!hasRows) status = TryMark(deletes);
        }

        if (hasRows)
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

    internal void Mark(bool deletes)
    {
        var marker = open;
        if (open.IsStream) Content.DeletePending = deletes;
        else (Name.DeletePending, Name.DeletedBy) = (deletes, open.Caller.Origin);
        Content.File.NoteChange(other => marker.IsStream ? other.Content == marker.Content : other.OpenedName == marker.OpenedName);
    }
}
