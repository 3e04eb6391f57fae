using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Services;

/// <summary>
/// The named streams of files and directories. Their names are compared without regard to case. Thread-safe.
/// </summary>
public sealed class StreamTable
{
    private readonly IVolumeStore _store;
    private readonly MutationRunner _mutations;

    internal StreamTable(IVolumeStore store, MutationRunner mutations)
    {
        _store = store;
        _mutations = mutations;
    }

    private VolumeContext Volume => _mutations.Volume;

    public ValueTask<StreamResult> FindAsync(
        InodeId file, ReadOnlyMemory<byte> name, CancellationToken cancellation = default)
    {
        StreamResult result;
        using (var rows = _store.OpenSnapshot()) result = Find(rows, file, name.Span);

        return _store.ConfirmAsync(result, new StreamResult(FileStatus.Unavailable, default, default), cancellation);
    }

    /// <summary>Creates a stream. When the file has one of this name, the status is Exists, and the result describes that one.</summary>
    public ValueTask<StreamResult> MakeAsync(
        InodeId file, ReadOnlyMemory<byte> name, Caller caller, CancellationToken cancellation = default) =>
        MakeAsync(file, name, caller, null, cancellation);

    /// <inheritdoc cref="MakeAsync(InodeId, ReadOnlyMemory{byte}, Caller, CancellationToken)"/>
    internal async ValueTask<StreamResult> MakeAsync(
        InodeId file, ReadOnlyMemory<byte> name, Caller caller, InodeClaim? claim, CancellationToken cancellation)
    {
        var status = FileName.Check(name.Span);
        if (status != FileStatus.Ok) return new StreamResult(status, default, default);

        var mutation = new MakeStreamMutation(Volume, caller, file, name.ToArray()) { Claim = claim };
        var result = await _mutations.RunAsync(mutation, cancellation);
        return mutation.Stream with { Status = result.Status };
    }

    /// <summary>Removes a stream with its content; NoEntry when the name does not refer to the expected one.</summary>
    public ValueTask<ChangeResult> RemoveAsync(
        InodeId file, ReadOnlyMemory<byte> name, InodeId expected, Caller caller,
        CancellationToken cancellation = default) =>
        RemoveAsync(file, name, expected, caller, null, cancellation);

    /// <param name="eraseOpen">Deletes the rows of a persistent open together with the stream.</param>
    /// <inheritdoc cref="RemoveAsync(InodeId, ReadOnlyMemory{byte}, InodeId, Caller, CancellationToken)"/>
    internal ValueTask<ChangeResult> RemoveAsync(
        InodeId file, ReadOnlyMemory<byte> name, InodeId expected, Caller caller, Action<MutationContext>? eraseOpen,
        CancellationToken cancellation = default) =>
        FileName.Check(name.Span) == FileStatus.Ok
            ? _mutations.RunAsync(
                new RemoveStreamMutation(Volume, caller, file, name.ToArray(), expected) { EraseOpen = eraseOpen }, cancellation)
            : ValueTask.FromResult(new ChangeResult { Status = FileStatus.NoEntry });

    /// <summary>Renames a stream. When the new name exists, the status is Exists, unless <paramref name="replace"/> is set.</summary>
    public ValueTask<ChangeResult> RenameAsync(
        InodeId file, ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to, bool replace, Caller caller,
        CancellationToken cancellation = default)
    {
        var status = FileName.Check(to.Span);
        if (status == FileStatus.Ok && FileName.Check(from.Span) != FileStatus.Ok) status = FileStatus.NoEntry;
        return status == FileStatus.Ok
            ? _mutations.RunAsync(
                new RenameStreamMutation(Volume, caller, file, from.ToArray(), to.ToArray(), replace), cancellation)
            : ValueTask.FromResult(new ChangeResult { Status = status });
    }

    /// <summary>All streams of a file except the main one, which has no name.</summary>
    public ValueTask<StreamsResult> ListAsync(InodeId file, CancellationToken cancellation = default)
    {
        StreamsResult result;
        using (var rows = _store.OpenSnapshot()) result = List(rows, file);

        return _store.ConfirmAsync(result, new StreamsResult(FileStatus.Unavailable, []), cancellation);
    }

    private StreamResult Find(IRowView rows, InodeId file, ReadOnlySpan<byte> name)
    {
        if (!InodeRows.TryGet(rows, file, out var inode)) return new StreamResult(FileStatus.Stale, default, default);

        var status = FileName.Check(name);
        if (status != FileStatus.Ok) return new StreamResult(status, default, default);
        if ((inode.Flags & InodeFlags.HasStreams) == 0 || !StreamRows.TryGet(rows, file.Number, name, out var link))
            return new StreamResult(FileStatus.NoEntry, default, default);

        return new StreamResult(FileStatus.Ok, Describe(rows, link), link.Name);
    }

    private StreamsResult List(IRowView rows, InodeId file)
    {
        if (!InodeRows.TryGet(rows, file, out var inode)) return new StreamsResult(FileStatus.Stale, []);
        if ((inode.Flags & InodeFlags.HasStreams) == 0) return new StreamsResult(FileStatus.Ok, []);

        var streams = new List<StreamEntry>();
        foreach (var link in StreamRows.List(rows, file.Number))
            streams.Add(new StreamEntry(link.Name, Describe(rows, link)));
        return new StreamsResult(FileStatus.Ok, streams);
    }

    private InodeAttributes Describe(IRowReader rows, in StreamLink link) =>
        InodeRows.TryGet(rows, link.Inode, out var stream)
            ? Volume.View.DescribeStream(rows, link.Inode, stream)
            : throw new InvalidDataException("A stream row refers to a missing inode.");
}
