using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Journal;
using Gateway.Replication.Quorum;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Salvage;

/// <summary>
/// Begins a volume on new nodes from the rows of a backup. The nodes get a checkpoint and no content: the first owner serves that from the
/// backup, and heals them.
/// </summary>
/// <param name="rows">Those of the point. They follow the new journal, so the first owner can use them.</param>
public sealed class VolumeSeed(Guid volume, IRowStore rows, TimeProvider time)
{
    private const int DeletedMax = 1000;

    public required Guid Cluster { get; init; }

    /// <summary>The name and the directory of each.</summary>
    public required IReadOnlyList<(string Name, string Directory)> Nodes { get; init; }

    /// <summary>No owner that has written to the backup had a higher epoch.</summary>
    public required ulong HighestEpoch { get; init; }

    public required int LeaseMilliseconds { get; init; }

    /// <summary>The first bytes of the keys of rows that describe clients of the old site.</summary>
    public required IReadOnlyList<byte> DroppedKinds { get; init; }

    /// <summary>The history before the moment with this number lacks content, and ends.</summary>
    public uint HistoryFrom { get; init; }

    /// <summary>
    /// For a point that has left content out: removes the files that refer to it, and tells its slices. The removal returns false if the
    /// store has refused a change.
    /// </summary>
    public (Func<IVolumeStore, CancellationToken, Task<bool>> RemoveFilesAsync, Predicate<SliceRef> Has)? LeftOut { get; init; }

    /// <summary>Takes away the access that has ended since the point. It returns false if the store has refused a change.</summary>
    public Func<IVolumeStore, CancellationToken, Task<bool>>? RestrictAsync { get; init; }

    /// <summary>Returns the control record.</summary>
    /// <exception cref="DiskException">A disk is full, or has failed.</exception>
    public async Task<VolumeRecord> WriteAsync(CancellationToken cancellation)
    {
        var (era, start) = (RecoveryEra.Next(Math.Max(HighestEpoch, rows.Applied.Epoch)), rows.Applied);
        using var nodes = new SeededNodes(volume, era, new LogBase(start.Index, start.Epoch, start.Chain));
        var members = Nodes.Select(node => nodes.Add(Cluster, node.Name, node.Directory)).ToList();
        var record = VolumeRecord.Of(volume, members, "unknown", LeaseMilliseconds);
        record = record with { Epoch = era, ConfigGeneration = era, RestoredBefore = era, IsAskedFor = true };

        // Only the one checkpoint below is written, however slow the disks are.
        var options = new VolumeStoreOptions { UnavailableAfter = TimeSpan.FromHours(1), SchedulesCheckpoints = false };
        await using (var store = new VolumeStore(rows, nodes, nodes, options, time, NullLogger<VolumeStore>.Instance))
        {
            nodes.Start(store.Listener, VolumeRecords.ToUtf8(record));
            Require(store, await store.Ready);
            await ForgetOldSiteAsync(store, cancellation);
            if (LeftOut is var (removeFilesAsync, isLeftOut))
            {
                Require(store, await removeFilesAsync(store, cancellation));
                await FreeAsync(store, isLeftOut, cancellation);
            }

            if (RestrictAsync is not null) Require(store, await RestrictAsync(store, cancellation));
            Require(store, await store.WriteBaseAsync(cancellation) is not null);
        }

        nodes.Admit();
        return record;
    }

    private static void Require(VolumeStore store, bool isDone)
    {
        if (isDone) return;
        throw store.Failure is { } failure
            ? new DiskException((failure as DiskException)?.Fault ?? DiskFault.Failed, failure.Message, failure)
            : new DiskException(DiskFault.Full, "The nodes cannot store the metadata: their disk is full, or has failed.");
    }

    // Also if a snapshot refers to them. No node would ever have them, so the volume would never count as whole. As dropped
    // versions, they are listed by a restore instead of ending it.
    private static async Task FreeAsync(VolumeStore store, Predicate<SliceRef> isLeftOut, CancellationToken cancellation)
    {
        for (byte[]? next = [.. DeadSlice.KeyPrefix]; next is not null;)
        {
            var found = new List<DeadSlice>();
            using (var view = store.OpenSnapshot())
            using (var cursor = view.OpenCursor())
            {
                var more = cursor.Seek(next);
                for (next = null; next is null && more && DeadSlice.TryRead(cursor, out var dead); more = cursor.MoveNext())
                {
                    if (found.Count == DeletedMax) next = cursor.Key.ToArray();
                    else if (SystemRows.TryFindLiveSlice(view, dead.Slice.Id, out var slice) && isLeftOut(slice)) found.Add(dead);
                }
            }

            Require(store, await store.ExecuteAsync(new DropSlices(found), cancellation) == StoreOutcome.Ok);
        }
    }

    private async Task ForgetOldSiteAsync(VolumeStore store, CancellationToken cancellation)
    {
        // The copy of the records names volumes and nodes that this site lacks, so no owner would replace it.
        byte[][] own = [[.. StoreKeys.Records], [.. StoreKeys.OwedSlice], [.. StoreKeys.ScrubRound], [.. StoreKeys.Tray]];
        foreach (var prefix in own.Concat(DroppedKinds.Select(kind => new[] { kind })))
        {
            var deletion = new DeleteRows(prefix);
            do await ExecuteAsync(deletion);
            while (deletion.HasMore);
        }

        await ExecuteAsync(new ForgetCheckpoints(kept: 0));
        var move = new MoveFloor(uint.MaxValue, HistoryFrom);
        do await ExecuteAsync(move);
        while (move.HasMore);

        async Task ExecuteAsync(Mutation mutation) => Require(store, await store.ExecuteAsync(mutation, cancellation) == StoreOutcome.Ok);
    }

    private sealed class DeleteRows(byte[] prefix) : SystemMutation
    {
        public bool HasMore { get; private set; }

        public override void Execute(MutationContext context)
        {
            var keys = new List<byte[]>();
            using (var cursor = context.OpenCursor())
            {
                var more = cursor.Seek(prefix);
                for (; more && keys.Count < DeletedMax && cursor.Key.StartsWith(prefix); more = cursor.MoveNext())
                    keys.Add(cursor.Key.ToArray());
            }

            foreach (var key in keys) context.Delete(key);
            HasMore = keys.Count == DeletedMax;
        }
    }
}
