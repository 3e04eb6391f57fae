using Gateway.Cluster.Backups;

namespace Gateway.Tests.Cluster.Backups;

internal sealed class BackupMemoryTests
{
    [TestCase(64, 1, ExpectedResult = "0:64")]
    [TestCase(64, 2, ExpectedResult = "0:32 1:32")]
    [TestCase(64, 8, ExpectedResult = "0:32 1:32")]
    [TestCase(200, 1, ExpectedResult = "0:88 0:88")]
    [TestCase(200, 2, ExpectedResult = "0:88 1:88")]
    public async Task<string> Steps_that_hang_take_only_the_part_of_their_backup_and_all_get_their_turn(long mebibytes, int count)
    {
        var memory = new BackupMemory(mebibytes << 20);
        var backups = Enumerable.Range(0, count).Select(number => new Guid(number, 0, 0, new byte[8])).ToList();
        var hanging = new TaskCompletionSource<bool>();
        var begun = new System.Collections.Concurrent.ConcurrentQueue<string>();
        memory.Divide(backups);

        var steps = backups.Index().SelectMany(backup => Enumerable.Repeat(backup, 64)).Select(backup => memory.WriteAsync(
            backup.Item,
            turn =>
            {
                begun.Enqueue($"{backup.Index}:{turn.Bytes >> 20}");
                return hanging.Task;
            },
            default)).ToList();
        var atOnce = string.Join(' ', begun);
        hanging.SetException(new IOException("The disk was unplugged."));
        await ((Task)Task.WhenAll(steps)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(begun, Has.Count.EqualTo(64 * count));
        return atOnce;
    }

    [Test]
    public async Task A_check_delays_the_next_check_of_its_backup_and_nothing_else()
    {
        var memory = new BackupMemory(64 << 20);
        var reading = new TaskCompletionSource<bool>();
        var first = memory.CheckAsync(Guid.Empty, () => reading.Task, default);
        var second = memory.CheckAsync(Guid.Empty, () => Task.FromResult(true), default);

        Assert.That(await memory.CheckAsync(Guid.AllBitsSet, () => Task.FromResult(true), default));
        Assert.That(await memory.WriteAsync(Guid.Empty, _ => Task.FromResult(true), default));
        Assert.That(second.IsCompleted, Is.False);
        reading.SetResult(true);
        Assert.That(await Task.WhenAll(first, second), Is.All.True);
    }

    [Test]
    public async Task Trial_rebuilds_run_one_at_a_time_and_delay_no_writer()
    {
        var memory = new BackupMemory(64 << 20);
        var rebuilding = new TaskCompletionSource<bool>();
        var first = memory.RebuildAsync(() => rebuilding.Task, default);
        var second = memory.RebuildAsync(() => Task.FromResult(true), default);

        Assert.That(await memory.WriteAsync(Guid.Empty, _ => Task.FromResult(true), default));
        Assert.That(second.IsCompleted, Is.False);
        rebuilding.SetResult(true);
        Assert.That(await Task.WhenAll(first, second), Is.All.True);
    }
}
