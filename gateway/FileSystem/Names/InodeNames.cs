using Gateway.FileSystem.Access;
using Gateway.FileSystem.Changes;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Changes the names of existing inodes: remove, rename and link. Callers that have an inode open pass the inode that a name must refer to.
/// Thread-safe.
/// </summary>
public sealed class InodeNames
{
    private readonly MutationRunner _mutations;

    internal InodeNames(MutationRunner mutations) => _mutations = mutations;

    /// <summary>Names that only root may change.</summary>
    internal ServedRoots Roots => Volume.Roots;

    private VolumeContext Volume => _mutations.Volume;

    /// <summary>Removes a name of any inode except a directory.</summary>
    public ValueTask<ChangeResult> RemoveAsync(
        InodeId directory, ReadOnlySpan<byte> name, Caller caller, RecordedReply? reply = null,
        CancellationToken cancellation = default) =>
        RemoveAsync(directory, name, false, caller, reply, cancellation);

    /// <summary>Removes an empty directory.</summary>
    public ValueTask<ChangeResult> RemoveDirectoryAsync(
        InodeId directory, ReadOnlySpan<byte> name, Caller caller, RecordedReply? reply = null,
        CancellationToken cancellation = default)
    {
        if (FileName.IsDot(name)) return ValueTask.FromResult(_mutations.Refuse(FileStatus.InvalidArgument, directory));
        if (FileName.IsDotDot(name)) return ValueTask.FromResult(_mutations.Refuse(FileStatus.NotEmpty, directory));
        return RemoveAsync(directory, name, true, caller, reply, cancellation);
    }

    /// <summary>
    /// Removes a name of any inode, of a directory only when it is empty. NoEntry when the name does not refer to the expected inode.
    /// </summary>
    public ValueTask<ChangeResult> RemoveAsync(
        InodeId directory, ReadOnlyMemory<byte> name, InodeId expected, Caller caller,
        CancellationToken cancellation = default) =>
        RemoveAsync(directory, name, expected, caller, null, cancellation);

    /// <param name="eraseOpen">Deletes the rows of a persistent open together with the name.</param>
    /// <inheritdoc cref="RemoveAsync(InodeId, ReadOnlyMemory{byte}, InodeId, Caller, CancellationToken)"/>
    internal ValueTask<ChangeResult> RemoveAsync(
        InodeId directory, ReadOnlyMemory<byte> name, InodeId expected, Caller caller, Action<MutationContext>? eraseOpen,
        CancellationToken cancellation = default) =>
        _mutations.RunAsync(
            new RemoveMutation(Volume, caller, null, directory, name.ToArray(), ofDirectory: false)
            {
                Expected = expected,
                EraseOpen = eraseOpen,
            },
            cancellation);

    /// <summary>
    /// Renames an inode, and replaces a compatible target. NotDirectory, IsDirectory, NotEmpty and InvalidArgument (a directory moved into
    /// itself) have the meaning of the same errors of rename(2).
    /// </summary>
    public ValueTask<ChangeResult> RenameAsync(
        InodeId from, ReadOnlySpan<byte> fromName, InodeId to, ReadOnlySpan<byte> toName, Caller caller,
        RecordedReply? reply = null, CancellationToken cancellation = default)
    {
        var status = Check(fromName);
        if (status == FileStatus.Ok) status = Check(toName);
        if (status != FileStatus.Ok)
        {
            return ValueTask.FromResult(new ChangeResult
            {
                Status = status,
                Directory = Volume.View.Unchanged(from),
                TargetDirectory = Volume.View.Unchanged(to),
            });
        }

        return _mutations.RunAsync(
            new RenameMutation(Volume, caller, reply, from, fromName.ToArray(), to, toName.ToArray()), cancellation);
    }

    /// <summary>Renames. A new spelling of the same name is a change too. The request says what happens if the new name exists.</summary>
    public ValueTask<ChangeResult> RenameAsync(
        RenameRequest request, Caller caller, CancellationToken cancellation = default)
    {
        var status = Check(request.ToName.Span);
        if (status != FileStatus.Ok) return ValueTask.FromResult(_mutations.Refuse(status, request.From));

        return _mutations.RunAsync(
            new RenameMutation(
                Volume, caller, null, request.From, request.FromName.ToArray(), request.To, request.ToName.ToArray())
            {
                Expected = request.Expected,
                Replaces = request.Replace,
                Match = request.Match,
            },
            cancellation);
    }

    /// <summary>Adds a name to any inode except a directory.</summary>
    public ValueTask<ChangeResult> LinkAsync(
        InodeId inode, InodeId directory, ReadOnlySpan<byte> name, Caller caller, RecordedReply? reply = null,
        CancellationToken cancellation = default)
    {
        var status = FileName.Check(name);
        if (status == FileStatus.Ok && (FileName.IsDot(name) || FileName.IsDotDot(name))) status = FileStatus.Exists;
        return status == FileStatus.Ok
            ? _mutations.RunAsync(
                new LinkMutation(Volume, caller, reply, inode, directory, name.ToArray()), cancellation)
            : ValueTask.FromResult(_mutations.Refuse(status, directory));
    }

    /// <summary>The same, with a rule for an existing name: the status is Exists unless <paramref name="replace"/> is set.</summary>
    public ValueTask<ChangeResult> LinkAsync(
        InodeId inode, InodeId directory, ReadOnlyMemory<byte> name, bool replace, NameMatch match, Caller caller,
        CancellationToken cancellation = default)
    {
        var status = Check(name.Span);
        if (status != FileStatus.Ok) return ValueTask.FromResult(_mutations.Refuse(status, directory));

        return _mutations.RunAsync(
            new LinkMutation(Volume, caller, null, inode, directory, name.ToArray()) { Match = match, Replaces = replace },
            cancellation);
    }

    private static FileStatus Check(ReadOnlySpan<byte> name) =>
        FileName.IsDot(name) || FileName.IsDotDot(name) ? FileStatus.InvalidArgument : FileName.Check(name);

    private ValueTask<ChangeResult> RemoveAsync(
        InodeId directory, ReadOnlySpan<byte> name, bool ofDirectory, Caller caller, RecordedReply? reply,
        CancellationToken cancellation)
    {
        var status = FileName.Check(name);
        if (status == FileStatus.Ok && (FileName.IsDot(name) || FileName.IsDotDot(name)))
            status = FileStatus.IsDirectory;
        return status == FileStatus.Ok
            ? _mutations.RunAsync(
                new RemoveMutation(Volume, caller, reply, directory, name.ToArray(), ofDirectory), cancellation)
            : ValueTask.FromResult(_mutations.Refuse(status, directory));
    }
}
