namespace Gateway.FileSystem.Opens;

/// <summary>Reads and sets attributes through an open. Those of a stream are its file's, except for the size.</summary>
public readonly struct OpenMetadata(Open open)
{
    /// <inheritdoc cref="OpenedContent.IsEnforcementOff"/>
    public bool IsEnforcementOff
    {
        get
        {
            lock (open.Content.Sync) return open.Content.IsEnforcementOff;
        }
    }

    /// <summary>Sets <see cref="IsEnforcementOff"/>. Directories do not have it (MS-FSA 2.1.5.10.33).</summary>
    public void SetEnforcementOff(bool isOff)
    {
        lock (open.Content.Sync) open.Content.IsEnforcementOff = isOff && !open.IsDirectory;
    }

    /// <summary>The attributes of the file, with the size of the open content.</summary>
    public async ValueTask<AttributesResult> GetAsync(CancellationToken cancellation = default)
    {
        var file = await open.Tree.Attributes.GetAsync(open.File, cancellation);
        if (file.Status != FileStatus.Ok || (!open.IsStream && open.Content.ReservedBytes == 0)) return file;

        var content = open.IsStream ? await open.Tree.Attributes.GetAsync(open.Inode, cancellation) : file;
        if (content.Status != FileStatus.Ok) return content;

        var (size, used) = (content.Attributes.Size, content.Attributes.Used);
        return new AttributesResult(
            FileStatus.Ok,
            file.Attributes with { Size = size, Used = used, IsStream = open.IsStream, ReservedBytes = open.Content.ReservedBytes });
    }

    /// <summary>
    /// Sets attributes of the file, and the size of the content. A write time that the client sets is frozen for this open
    /// (MS-FSA 2.1.5.15.2, UserSetModificationTime).
    /// </summary>
    public async ValueTask<FileStatus> SetAsync(AttributeChanges changes, CancellationToken cancellation = default)
    {
        if (changes.Size is { } size)
        {
            var truncated = await CheckGrowthAsync(size, cancellation);
            if (truncated == FileStatus.Ok) truncated = await open.Data.TruncateAsync(size, cancellation);
            changes = changes with { Size = null };
            if (truncated != FileStatus.Ok || changes == default) return truncated;
        }

        if (changes.ModifyTime.Kind == TimeChangeKind.ClientTime)
        {
            open.Times.KeepWriteTime(true);
            var flushed = await FlushStreamsAsync(cancellation);
            if (flushed != FileStatus.Ok) return flushed;
        }

        var result = await open.Tree.Attributes.SetAsync(
            open.File, changes, null, open.Caller, null, DataAccess.CheckedAtOpen, cancellation);
        open.Times.ShowWriteTime();
        if (result.Status == FileStatus.Ok) open.Table.BreakDirectory(open.Directory, open);
        return result.Status;
    }

    internal async ValueTask SetBirthTimeAsync(Timestamp time) => await open.Tree.Attributes.SetAsync(
        open.File, new AttributeChanges { BirthTime = TimeChange.To(time) }, null, open.Caller, null, DataAccess.CheckedAtOpen);

    /// <summary>Null when the file no longer exists.</summary>
    internal Timestamp? ReadBirthTime() => open.Tree.View.TryDescribe(open.File, out var file) ? file.BirthTime : null;

    /// <summary>NoSpace when the added range could not be filled now, unless the file is sparse (MS-FSA 2.1.5.15.5).</summary>
    private async ValueTask<FileStatus> CheckGrowthAsync(long size, CancellationToken cancellation)
    {
        var (status, before) = await open.Tree.Attributes.GetAsync(open.Inode, cancellation);
        if (status != FileStatus.Ok || size <= before.Size || (before.Dos & DosAttributes.Sparse) != 0) return status;
        return await open.Tree.Ranges.HasSpaceAsync(size - before.Size, open.Caller, cancellation) ? FileStatus.Ok : FileStatus.NoSpace;
    }

    /// <summary>A buffered write to a stream updates the time of its file when it becomes durable, which would undo a later one.</summary>
    private async ValueTask<FileStatus> FlushStreamsAsync(CancellationToken cancellation)
    {
        foreach (var stream in open.Content.File.ListStreams())
        {
            var committed = await open.Tree.Writer.CommitAsync(stream, open.Caller, cancellation);
            if (committed.Status is not (FileStatus.Ok or FileStatus.Stale)) return committed.Status;
        }

        return FileStatus.Ok;
    }
}
