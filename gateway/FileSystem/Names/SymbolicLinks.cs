using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Reads and sets the targets of symbolic links, which are any bytes except NUL, up to
/// <see cref="FileSystemLimits.SymbolicLinkBytesMax"/>. Thread-safe.
/// </summary>
public sealed class SymbolicLinks
{
    private readonly IVolumeStore _store;
    private readonly MutationRunner _mutations;

    internal SymbolicLinks(IVolumeStore store, MutationRunner mutations)
    {
        _store = store;
        _mutations = mutations;
    }

    /// <summary>The target of a symbolic link; InvalidArgument for any other inode.</summary>
    public ValueTask<ReadLinkResult> ReadAsync(InodeId inode, Caller caller, CancellationToken cancellation = default)
    {
        ReadLinkResult result;
        using (var rows = _store.OpenSnapshot()) result = Read(rows, inode, caller);

        return _store.ConfirmAsync(result, new ReadLinkResult(FileStatus.Unavailable, default, null), cancellation);
    }

    /// <summary>
    /// Turns an empty file or directory with one name into a symbolic link, or gives a link another target.
    /// </summary>
    public ValueTask<ChangeResult> SetAsync(
        InodeId inode, ReadOnlyMemory<byte> target, Caller caller, CancellationToken cancellation = default)
    {
        var status = Check(target.Span);
        return status == FileStatus.Ok
            ? _mutations.RunAsync(new ConvertMutation(_mutations.Volume, caller, inode, target.ToArray()), cancellation)
            : ValueTask.FromResult(new ChangeResult { Status = status });
    }

    /// <summary>Turns a symbolic link into an empty file; NotAReparsePoint for any other inode.</summary>
    public ValueTask<ChangeResult> ClearAsync(InodeId inode, Caller caller, CancellationToken cancellation = default) =>
        _mutations.RunAsync(new ConvertMutation(_mutations.Volume, caller, inode, null), cancellation);

    /// <summary>Ok when the bytes can be a target.</summary>
    internal static FileStatus Check(ReadOnlySpan<byte> target)
    {
        if (target.Length > FileSystemLimits.SymbolicLinkBytesMax) return FileStatus.NameTooLong;
        return target.IsEmpty || target.Contains((byte)0) ? FileStatus.InvalidArgument : FileStatus.Ok;
    }

    /// <summary>The target of an inode that is a symbolic link.</summary>
    internal static byte[] ReadTarget(IRowReader rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        return rows.TryGet(RowKeys.One(key, RowKeys.TargetPrefix, number), out var target)
            ? target.ToArray()
            : throw new InvalidDataException("A symbolic link has no target.");
    }

    private ReadLinkResult Read(IRowView rows, InodeId id, in Caller caller)
    {
        var volume = _mutations.Volume;
        if (!InodeRows.TryGet(rows, id, out var inode)) return new ReadLinkResult(FileStatus.Stale, default, null);

        var attributes = volume.View.Describe(id.Number, inode);
        if (inode.Type != InodeType.SymbolicLink) return new ReadLinkResult(FileStatus.InvalidArgument, default, attributes);
        return volume.Access.Allows(rows, id.Number, inode, caller, Permissions.Read)
            ? new ReadLinkResult(FileStatus.Ok, ReadTarget(rows, id.Number), attributes)
            : new ReadLinkResult(FileStatus.AccessDenied, default, attributes);
    }
}
