using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Services;

/// <summary>The attributes of all inodes, extended ones included, and of the volume. Thread-safe.</summary>
public sealed class AttributeTable
{
    /// <summary>The least space that a new inode takes, to estimate how many inodes still fit.</summary>
    private const int BytesPerInodeMin = 512;

    private readonly IVolumeStore _store;
    private readonly MutationRunner _mutations;
    private readonly FileContent _content;

    internal AttributeTable(IVolumeStore store, MutationRunner mutations, FileContent content)
    {
        _store = store;
        _mutations = mutations;
        _content = content;
    }

    /// <summary>The status is Ok, Stale or Unavailable. Completes synchronously while the owner lease is valid.</summary>
    /// <remarks>It waits for a clone into the file, because a reader would take half of the size for the end.</remarks>
    public async ValueTask<AttributesResult> GetAsync(InodeId inode, CancellationToken cancellation = default)
    {
        AttributesResult result;
        using (await _mutations.Volume.ContentLocks.EnterAsync(inode.Number, ContentUse.Read, cancellation))
        {
            result = _mutations.Volume.View.TryDescribe(inode, out var attributes)
                ? new AttributesResult(FileStatus.Ok, attributes)
                : new AttributesResult(FileStatus.Stale, default);
        }

        return await _store.ConfirmAsync(result, new AttributesResult(FileStatus.Unavailable, default), cancellation);
    }

    /// <summary>
    /// Sets attributes. The status is GuardMismatch when the guard is not the inode's change time. It is NotPermitted or AccessDenied by
    /// the rules of chmod, chown, utimes and truncate.
    /// </summary>
    public ValueTask<ChangeResult> SetAsync(
        InodeId inode, AttributeChanges changes, Timestamp? guardChangeTime, Caller caller, RecordedReply? reply = null,
        DataAccess access = DataAccess.OwnerOverride, CancellationToken cancellation = default) =>
        SetAsync(inode, changes, guardChangeTime, caller, reply, access, default, cancellation);

    /// <param name="directory">
    /// When this call is the second part of a create: the change of the directory, to return with the result.
    /// </param>
    /// <inheritdoc cref="SetAsync(InodeId, AttributeChanges, Timestamp?, Caller, RecordedReply?, DataAccess, CancellationToken)"/>
    internal async ValueTask<ChangeResult> SetAsync(
        InodeId inode, AttributeChanges changes, Timestamp? guard, Caller caller, RecordedReply? reply, DataAccess access,
        InodeChange directory, CancellationToken cancellation)
    {
        // This comes before later writes are held back, because clients may have to write back what they cache.
        var (opens, yields) = (_mutations.Volume.Opens, changes.Size is not null && !caller.IsTrusted);
        if (yields) await opens.YieldAsync(inode, CachingUse.Write, cancellation);

        ChangeResult result;
        var locks = _mutations.Volume.ContentLocks;
        using (changes.Size is null ? default : await locks.EnterAsync(inode.Number, ContentUse.Write, cancellation))
            result = await SetNowAsync(inode, changes, guard, caller, reply, access, directory, cancellation);

        // Again, for clients that read and cached during the change.
        if (yields) await opens.YieldAsync(inode, CachingUse.Write, cancellation);
        return result;
    }

    /// <summary>The space of the volume for a caller, the number of its inodes, and an estimate of how many more fit.</summary>
    public async ValueTask<StatisticsResult> GetStatisticsAsync(InodeId id, Caller caller, CancellationToken cancellation = default)
    {
        await _content.Changes.HurryReclaimsAsync(cancellation);
        StatisticsResult result;
        using (var rows = _store.OpenSnapshot())
        {
            if (InodeRows.TryGet(rows, id, out var inode))
            {
                var space = _store.SpaceShownTo(_mutations.Volume.Authors.Of(caller));
                var inodes = InodeRows.GetCounters(rows).Inodes;
                var free = Math.Max(0, space.AvailableBytes / BytesPerInodeMin);
                result = new StatisticsResult(
                    FileStatus.Ok,
                    new FileSystemStatistics(
                        space.TotalBytes, space.FreeBytes, space.AvailableBytes, inodes + free, free),
                    _mutations.Volume.View.Describe(id.Number, inode));
            }
            else
            {
                result = new StatisticsResult(FileStatus.Stale, default, null);
            }
        }

        return await _store.ConfirmAsync(result, new StatisticsResult(FileStatus.Unavailable, default, null), cancellation);
    }

    public ValueTask<ExtendedAttributesResult> ReadExtendedAsync(InodeId id, CancellationToken cancellation = default)
    {
        ExtendedAttributesResult result;
        using (var rows = _store.OpenSnapshot())
        {
            if (!InodeRows.TryGet(rows, id, out var inode)) result = new(FileStatus.Stale, []);
            else if (inode.ExtendedAttributeBytes == 0) result = new(FileStatus.Ok, []);
            else result = new(FileStatus.Ok, AttributeRows.Get(rows, id.Number));
        }

        return _store.ConfirmAsync(result, new ExtendedAttributesResult(FileStatus.Unavailable, []), cancellation);
    }

    /// <summary>
    /// Sets some extended attributes, in their order; an empty value removes one. When all of them together would be too large, the
    /// status is ExtendedAttributesTooLarge and nothing changes.
    /// </summary>
    public ValueTask<ChangeResult> SetExtendedAsync(
        InodeId inode, IReadOnlyList<ExtendedAttribute> attributes, Caller caller,
        CancellationToken cancellation = default)
    {
        var status = AttributeRows.Check(attributes);
        return status == FileStatus.Ok
            ? _mutations.RunAsync(
                new SetExtendedAttributesMutation(_mutations.Volume, caller, inode, attributes), cancellation)
            : ValueTask.FromResult(new ChangeResult { Status = status });
    }

    /// <summary>The status is Exists or NoEntry if the attribute is not as the change expects.</summary>
    public ValueTask<ChangeResult> ChangeExtendedAsync(
        InodeId inode, ExtendedAttributeChange change, Caller caller, RecordedReply? reply = null,
        CancellationToken cancellation = default) =>
        _mutations.RunAsync(new ChangeExtendedAttributeMutation(_mutations.Volume, caller, reply, inode, change), cancellation);

    private async ValueTask<ChangeResult> SetNowAsync(
        InodeId inode, AttributeChanges changes, Timestamp? guard, Caller caller, RecordedReply? reply, DataAccess access,
        InodeChange directory, CancellationToken cancellation)
    {
        DirtyFile? dirty = null;
        if (guard is not null || ComesAfterWrites(changes))
        {
            (var status, dirty) = await _content.WriteBack.EnterExclusiveAsync(inode.Number, cancellation);
            if (status != FileStatus.Ok) return new ChangeResult { Status = status };
        }

        try
        {
            for (; ; )
            {
                var mutation = new SetAttributesMutation(_mutations.Volume, caller, reply, inode, changes, guard, access)
                {
                    Shrinks = changes.Size is { } size && size < SizeOf(inode),
                    Directory = directory,
                };
                var result = await _mutations.RunAsync(mutation, cancellation);
                if (changes.ModifyTime.Kind != TimeChangeKind.Unchanged) _mutations.Volume.Opens.ShowWriteTime(inode);
                if (!mutation.MustReclaim || result.Status != FileStatus.Ok) return result;

                var reclaimed = await _content.Changes.ReclaimAsync(inode.Number);
                if (reclaimed != FileStatus.Ok) return new ChangeResult { Status = reclaimed };
            }
        }
        finally
        {
            if (dirty is not null) WriteBack.LeaveExclusive(dirty);
        }
    }

    /// <summary>True when buffered writes would undo the change if they became durable after it.</summary>
    private static bool ComesAfterWrites(in AttributeChanges changes) =>
        changes.Size is not null || changes.Dos is not null || changes.DeclaredChangeTime is not null
        || changes.ModifyTime.Kind != TimeChangeKind.Unchanged
        || changes.AccessTime.Kind != TimeChangeKind.Unchanged;

    /// <summary>The size with buffered writes; null when the inode does not exist.</summary>
    private long? SizeOf(InodeId id)
    {
        using var rows = _store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, id, out var inode)) return null;
        _content.Dirty.Overlay(id.Number, ref inode);
        return inode.Size;
    }
}
