using Gateway.Cluster.Recovery;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cluster.Recovery;

public sealed class RecordsLoopTests
{
    [Test]
    public async Task Saves_keep_their_distance_and_miss_no_change_but_the_last_does_not_wait()
    {
        var (time, rest, changes) = (new ManualTime(), TimeSpan.FromSeconds(2), 0);
        var saves = new System.Collections.Concurrent.ConcurrentQueue<(DateTimeOffset At, int Changes)>();
        await using var loop = new RecordsLoop("files", SaveAsync, new BackgroundLoops(time));
        while (changes < 100)
        {
            Interlocked.Increment(ref changes);
            loop.Wake();
            await Eventually.HoldsAsync(() => !saves.IsEmpty);
            time.Advance(rest / 20);
        }

        await Eventually.HoldsAsync(() =>
        {
            time.Advance(rest / 4);
            return saves.Last().Changes == changes;
        });
        Assert.That(saves.Zip(saves.Skip(1), (first, next) => next.At - first.At), Has.All.AtLeast(rest));
        Assert.That(await loop.FinishAsync(Timeout.InfiniteTimeSpan));

        Task<TimeSpan?> SaveAsync(CancellationToken stop)
        {
            saves.Enqueue((time.GetUtcNow(), Volatile.Read(ref changes)));
            return Task.FromResult<TimeSpan?>(rest);
        }
    }
}
