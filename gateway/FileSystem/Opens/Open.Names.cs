using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

public sealed partial class Open
{
    /// <summary>
    /// Marks the name or the stream to be removed with its last open, or takes that back (MS-FSA 2.1.5.14.3). CannotDelete for
    /// read-only files, NotEmpty for directories with entries. Waits until other clients have closed the opens that they only cache.
    /// Closed when the open ended meanwhile, Cancelled when the wait was cancelled.
    /// </summary>
    /// <param name="goes">True to set the mark, false to remove it.</param>
    /// <param name="pending">Called before the request waits.</param>
    public async ValueTask<FileStatus> SetDeletePendingAsync(
        bool goes, Action? pending = null, CancellationToken cancellation = default)
    {
        if (CameBy is { } link && !IsStream) return await SetLinkDeletePendingAsync(link, goes, pending, cancellation);
        if (!goes) return await DoomAsync(false);

        if ((Name.IsEmpty && !IsStream) || IsServedRoot) return FileStatus.AccessDenied;
        var attributes = await Tree.Attributes.GetAsync(File, cancellation);
        if (attributes.Status != FileStatus.Ok) return attributes.Status;
        if ((attributes.Attributes.Dos & DosAttributes.ReadOnly) != 0) return FileStatus.CannotDelete;
        if (IsDirectory && !Content.Table.Names.IsEmptyDirectory(File)) return FileStatus.NotEmpty;

        var status = await Content.Table.YieldHandlesAsync(this, pending, cancellation);
        return status == FileStatus.Ok ? await DoomAsync(true) : status;
    }

    /// <summary>
    /// Renames the file (MS-FSA 2.1.5.14.11); for a stream see <see cref="RenameStreamAsync"/>.
    /// Exists for an existing target, unless <paramref name="replace"/> is set. AccessDenied when the target is a directory or
    /// read-only, when an open of the target does not share its deletion, and when there are opens below the renamed directory. With
    /// <paramref name="posix"/> those opens move along. SharingViolation while another open may delete one of the two directories.
    /// Waits for other clients as <see cref="SetDeletePendingAsync"/> does, at the file, below it and at a replaced target.
    /// </summary>
    public ValueTask<FileStatus> RenameAsync(
        InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, bool posix = false, Action? pending = null,
        CancellationToken cancellation = default) =>
        CameBy is { } link
            ? RenameLinkAsync(link, toDirectory, name, replace, pending, cancellation)
            : new NameChange(this, toDirectory, name, replace) { Pending = pending }.RenameAsync(posix, cancellation);

    /// <summary>Adds a name to the file (MS-FSA 2.1.5.14.6), by the rules of <see cref="RenameAsync"/>.</summary>
    public ValueTask<FileStatus> LinkAsync(
        InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, Action? pending = null,
        CancellationToken cancellation = default) =>
        new NameChange(this, toDirectory, name, replace) { Pending = pending }.LinkAsync(cancellation);

    /// <summary>Renames the open stream. Waits as <see cref="SetDeletePendingAsync"/> does.</summary>
    public async ValueTask<FileStatus> RenameStreamAsync(
        ReadOnlyMemory<byte> name, bool replace, Action? pending = null, CancellationToken cancellation = default)
    {
        if (!IsStream) return FileStatus.InvalidArgument;

        var status = await Content.Table.YieldHandlesAsync(this, pending, cancellation);
        if (status != FileStatus.Ok) return status;
        var result = await Tree.Streams.RenameAsync(File, StreamName, name, replace, Caller, cancellation);
        if (result.Status == FileStatus.Ok) StreamName = name;
        return result.Status;
    }

    /// <summary>
    /// Ends the open and releases its locks. If it is the last open of a name or stream that is marked for deletion, that is removed before
    /// this completes. Further calls do nothing. The status is Unavailable when the open is persistent and the next owner of the volume may
    /// restore it.
    /// </summary>
    public async ValueTask<FileStatus> CloseAsync()
    {
        if (Interlocked.Exchange(ref _closed, 1) != 0) return FileStatus.Ok;
        await SettleWriteTimeAsync();

        var dooms = DeleteOnClose && MayGo();
        var (leaving, status) = await DepartAsync(dooms);
        if (dooms && IsDirectory) Tree.Watches.Doom(File);
        if (leaving is { TakesStream: true, TakesName: false }) status = await RemoveStreamAsync(leaving.IsKept);
        if (leaving.TakesName) status = await RemoveNameAsync();
        else if (_modified) Content.Table.BreakDirectory(Directory, this);

        lock (Content.Sync) EndDeparture(leaving);
        leaving.Removal?.SetResult();
        Content.Table.Left(this);

        await CloseLinkAsync();

        // Another protocol may have removed the last name of the file meanwhile.
        await Tree.Mutations.EndUnnamedAsync(File);
        return IsPersistent && status == FileStatus.Unavailable ? FileStatus.Unavailable : FileStatus.Ok;
    }

    /// <summary>True for a directory on the path of a share or export, which this user may neither move nor remove.</summary>
    internal bool IsServedRoot => IsDirectory && Tree.Names.Roots.Forbids(File, Caller);

    internal void MoveTo(InodeId directory, byte[] name)
    {
        lock (Content.Sync) _name.Place = new Place(directory, name);
    }

    /// <summary>Null when the file is gone.</summary>
    internal Timestamp? ReadBirthTime() => Tree.Mutations.Volume.View.TryDescribe(File, out var file) ? file.BirthTime : null;

    /// <summary>Called when the stream was renamed, under the lock.</summary>
    internal void RenameTo(ReadOnlyMemory<byte> stream)
    {
        StreamName = stream;
        NoteChange();
    }

    /// <summary>
    /// Removes the open from the table. If a name or stream must be removed with it, nobody can open that any more. To be called under the
    /// lock.
    /// </summary>
    private Departure Depart(bool dooms)
    {
        Detach();
        if (dooms) Doom(true);
        var isLast = IsStream && Content.Opens.Count == 0;
        var isKept = isLast && !Content.DeletePending ? Content.IsKept : null;
        if (isKept is not null) Content.DeletePending = true;
        var takesStream = isLast && Content.DeletePending;
        var takesName = _name.DeletePending && _name.Opens == 0;
        Content.Uses++;
        _name.Opens++;
        if (!takesStream && !takesName) return default;

        var removal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (takesStream) Content.Removal = removal.Task;
        if (takesName) _name.Removal = removal.Task;
        return new Departure(takesStream, takesName, removal, isKept);
    }

    private void EndDeparture(in Departure leaving)
    {
        Content.Uses--;
        _name.Opens--;
        if (leaving.TakesStream) (Content.DeletePending, Content.Removal) = (false, null);
        if (leaving.TakesName) (_name.DeletePending, _name.Removal) = (false, null);
    }

    /// <summary>
    /// Removes the open from the table. For a persistent open this is durable, together with its effect on others, and its rows are
    /// removed. If a name or stream must be removed with the open, the mutation that does so removes the rows too.
    /// </summary>
    private async ValueTask<(Departure Leaving, FileStatus Status)> DepartAsync(bool dooms)
    {
        if (Content.File.PersistentOpens == 0)
        {
            lock (Content.Sync) return (Depart(dooms), FileStatus.Ok);
        }

        Departure? leaving = null;
        var outcome = await Content.Table.RecordAsync(Content.File, rows =>
        {
            var departed = Depart(dooms);
            if (departed is { TakesStream: false, TakesName: false }) Erase(rows);
            leaving = departed;
        });
        lock (Content.Sync) leaving ??= Depart(dooms);
        return (leaving.Value, StoreStatus.Of(outcome));
    }

    private async ValueTask<FileStatus> RemoveStreamAsync(Func<Open, ValueTask<bool>>? isKept)
    {
        if (isKept is null || !await isKept(this))
            return (await Tree.Streams.RemoveAsync(File, StreamName, Inode, Caller, IsPersistent ? Erase : null)).Status;
        return IsPersistent ? StoreStatus.Of(await Content.Table.RecordAsync(Content.File, Erase)) : FileStatus.Ok;
    }

    private async ValueTask<FileStatus> RemoveNameAsync()
    {
        var place = _name.Place;
        var caller = Caller with { Origin = _name.DeletedBy ?? Caller.Origin };
        var birthTime = Type == InodeType.File ? ReadBirthTime() : null;
        var removed = await Tree.Names.RemoveAsync(place.Directory, place.Name, File, caller, IsPersistent ? Erase : null);
        if (removed.Status == FileStatus.Ok && birthTime is { } time) Content.Table.Tunnel.Keep(place.Directory, place.Name, time);
        Content.Table.BreakDirectory(place.Directory, this);
        return removed.Status;
    }

    /// <summary>When a persistent open has the file, the change is durable before the status is Ok.</summary>
    private async ValueTask<FileStatus> DoomAsync(bool goes)
    {
        var status = FileStatus.Unavailable;
        if (Content.File.PersistentOpens == 0)
        {
            lock (Content.Sync) status = TryDoom(goes);
        }
        else
        {
            var outcome = await Content.Table.RecordAsync(Content.File, _ => status = TryDoom(goes));
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
        }

        if (status == FileStatus.Ok && goes && IsDirectory) Tree.Watches.Doom(File);
        return status;
    }

    private FileStatus TryDoom(bool goes)
    {
        // Other opens may have the name, and their close would remove it.
        if (IsClosed) return FileStatus.Closed;

        Doom(goes);
        return FileStatus.Ok;
    }

    private void Doom(bool goes)
    {
        if (IsStream) Content.DeletePending = goes;
        else (_name.DeletePending, _name.DeletedBy) = (goes, Caller.Origin);
        Content.File.NoteChange(open => IsStream ? open.Content == Content : open._name == _name);
    }

    /// <summary>False for a directory that has got entries: it must stay.</summary>
    private bool MayGo() => !IsDirectory || Content.Table.Names.IsEmptyDirectory(File);

    /// <summary>What is removed with an open, and a source that completes when it is removed.</summary>
    private readonly record struct Departure(
        bool TakesStream, bool TakesName, TaskCompletionSource? Removal, Func<Open, ValueTask<bool>>? IsKept);
}
