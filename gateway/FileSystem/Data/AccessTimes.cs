using System.Collections.Concurrent;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Updates access times by the rule of relatime. They are collected in memory and written later, many in one mutation. A read only compares
/// times that it has already loaded. Thread-safe.
/// </summary>
internal sealed class AccessTimes(IVolumeStore store, TimeProvider clock, TimeSpan delay, bool isOn)
{
    /// <summary>The most pending updates. Further ones are dropped, which relatime allows.</summary>
    private const int NotedMax = 1 << 16;

    private const int PerMutationMax = 256;
    private const long DayNanoseconds = 86_400_000_000_000;

    private readonly ConcurrentDictionary<ulong, Noted> _noted = new();
    private int _count;

    public void Note(InodeId id, in Inode inode)
    {
        if (!isOn) return;
        var due = inode.AccessTime <= inode.ModifyTime || inode.AccessTime <= inode.ChangeTime;
        var now = Timestamp.NanosecondsNow(clock);
        if (!due && now - inode.AccessTime < DayNanoseconds) return;
        if (!Replaces(now, inode) || Volatile.Read(ref _count) >= NotedMax) return;
        if (_noted.TryAdd(id.Number, new Noted(id, now, clock.GetTimestamp()))) Interlocked.Increment(ref _count);
    }

    public async ValueTask FlushAsync(bool all)
    {
        if (_noted.IsEmpty) return;

        var batch = new List<Noted>();
        foreach (var (number, noted) in _noted)
        {
            if (!all && clock.GetElapsedTime(noted.At) < delay) continue;
            if (!_noted.TryRemove(number, out _)) continue;
            Interlocked.Decrement(ref _count);
            batch.Add(noted);
            if (batch.Count < PerMutationMax) continue;
            await store.ExecuteAsync(new AccessMutation([.. batch]));
            batch.Clear();
        }

        // A failure for lack of space or ownership is ignored: access times are best effort.
        if (batch.Count > 0) await store.ExecuteAsync(new AccessMutation([.. batch]));
    }

    // A time in the future is kept if a client has set it, but not if the clock was ahead, which the change time shows.
    private static bool Replaces(long now, in Inode inode) =>
        now > inode.AccessTime || (inode.AccessTime <= inode.ChangeTime && RecordClock.IsAhead(inode.ChangeTime, now));

    private readonly record struct Noted(InodeId Inode, long Time, long At);

    private sealed class AccessMutation(Noted[] batch) : Mutation
    {
        public override void Execute(MutationContext context)
        {
            foreach (var noted in batch)
            {
                if (!InodeRows.TryGet(context, noted.Inode, out var inode) || !Replaces(noted.Time, inode)) continue;
                inode.AccessTime = noted.Time;
                InodeRows.Put(context, noted.Inode.Number, inode);
            }
        }
    }
}
