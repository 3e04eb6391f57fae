namespace Gateway.Replication.Tests;

public sealed class WorkersTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Test]
    public void Work_from_several_threads_runs_exactly_once()
    {
        var runs = new int[20_000];
        using var done = new CountdownEvent(runs.Length);
        Parallel.For(0, runs.Length, at => Workers.Run(new Work(() =>
        {
            Interlocked.Increment(ref runs[at]);
            done.Signal();
        })));
        Assert.That(done.Wait(Patience));
        Assert.That(runs, Is.All.EqualTo(1));
    }

    [Test]
    public async Task Work_does_not_wait_for_workers_that_block()
    {
        var last = new TaskCompletionSource();
        for (var i = 0; i < Workers.CountMax; i++) Workers.Run(new Work(() => last.Task.Wait(Patience)));
        Workers.Run(new Work(last.SetResult));
        await last.Task.WaitAsync(Patience / 2);
        Assert.That(last.Task.IsCompletedSuccessfully);
    }

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
