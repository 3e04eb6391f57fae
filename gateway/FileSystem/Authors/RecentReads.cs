using System.Collections.Concurrent;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Authors;

/// <summary>
/// Remembers that the writer of a file has read it. A read is known here at once, and in the file's <see cref="Authorship"/> after the next
/// round of the background work, so that the next owner knows it too. Thread-safe.
/// </summary>
internal sealed class RecentReads(IVolumeStore store, TimeProvider clock)
{
    /// <summary>A program may pack a whole tree for hours before it deletes the first file.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    /// <summary>So many wait only if the volume takes no changes. With more, every file counts as read.</summary>
    private const int PendingMax = 1 << 20;

    private const int PerMutationMax = 1024;

    /// <summary>A file that is read all the time gets its row written once in so many minutes.</summary>
    private const uint RefreshMinutes = 60;

    /// <summary>By inode: the minute of the read.</summary>
    private readonly ConcurrentDictionary<ulong, uint> _pending = [];
    private int _count;
    private uint _overflowedAt;

    public void Note(IRowReader rows, ulong file, in Inode inode, in Author reader)
    {
        var (known, now) = (Authorship.Read(rows, file), MinuteOf(Timestamp.NanosecondsNow(clock)));
        if (!known.IsWrittenBy(reader, inode) || now < known.ReadAt + RefreshMinutes) return;
        if (Volatile.Read(ref _count) >= PendingMax) Volatile.Write(ref _overflowedAt, now);
        else if (_pending.TryAdd(file, now)) Interlocked.Increment(ref _count);
    }

    /// <summary>A time in the future counts too, because the clock may have gone back.</summary>
    public bool WasReadLately(ulong file, in Authorship known, long clockNanoseconds) =>
        _pending.ContainsKey(file)
        || Math.Max(known.ReadAt, Volatile.Read(ref _overflowedAt)) + Memory.TotalMinutes + RefreshMinutes > MinuteOf(clockNanoseconds);

    public async Task FlushAsync()
    {
        foreach (var batch in _pending.ToArray().Chunk(PerMutationMax))
        {
            // They stay pending until their rows are committed, so that a deletion finds them in one of both places.
            if (await store.ExecuteAsync(new ReadsMutation(batch)) != StoreOutcome.Ok) return;
            Interlocked.Add(ref _count, -batch.Count(_pending.TryRemove));
        }
    }

    private static uint MinuteOf(long nanoseconds) => (uint)(nanoseconds / (TimeSpan.TicksPerMinute * TimeSpan.NanosecondsPerTick));

    private sealed class ReadsMutation(KeyValuePair<ulong, uint>[] reads) : Mutation
    {
        public override bool NeedsSpace => false;

        public override void Execute(MutationContext context)
        {
            foreach (var (file, minute) in reads)
            {
                // A deleted file keeps its row while the background frees its content.
                var known = Authorship.Read(context, file);
                if (known.IsScratch || InodeRows.TryGet(context, file, out _)) (known with { ReadAt = minute }).Put(context, file);
            }
        }
    }
}
