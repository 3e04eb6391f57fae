using System.Diagnostics;
using System.Text;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner;

namespace Gateway.Replication.Tests.Standby;

/// <summary>
/// A client that repeats each operation until it is answered, at whichever gateway serves the volume. Measures the longest time
/// without an answer.
/// </summary>
internal sealed class CountedClient(string name, IReadOnlyList<TestGateway> gateways) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private int _acknowledged;
    private int _gateway;

    public int Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>Number of answers that do not say whether the operation was executed.</summary>
    public int Unknown { get; private set; }

    public TimeSpan LongestGap { get; private set; }

    private string CounterKey => $"count/{name}";

    public void Start() => _running = RunAsync();

    /// <summary>Waits for a few more answers. To wait for many would test the speed of the machine.</summary>
    public Task GoesOnAsync()
    {
        var wanted = Acknowledged + 20;
        return TestCluster.UntilAsync(() => Acknowledged >= wanted, $"{wanted} operations are acknowledged");
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    /// <summary>
    /// Checks that each answered operation was executed exactly once. One more operation may have been executed without an
    /// answer.
    /// </summary>
    public void Check(IVolumeStore store)
    {
        using var snapshot = store.OpenSnapshot();
        for (var at = 0; at < Acknowledged; at++)
            Assert.That(snapshot.TryGet(Encoding.UTF8.GetBytes($"op/{name}/{at}"), out _), Is.True, $"operation {at}");
        var counted = snapshot.TryGet(Encoding.UTF8.GetBytes(CounterKey), out var value) ? BitConverter.ToInt32(value) : 0;
        Assert.That(counted, Is.InRange(Acknowledged, Acknowledged + 1));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        var last = Stopwatch.GetTimestamp();
        while (!_stop.IsCancellationRequested)
        {
            var operation = new CountOnce(CounterKey, $"op/{name}/{Acknowledged}");
            var outcome = await SendAsync(operation);
            if (outcome == StoreOutcome.Ok)
            {
                Interlocked.Increment(ref _acknowledged);
                var now = Stopwatch.GetTimestamp();
                var gap = Stopwatch.GetElapsedTime(last, now);
                if (gap > LongestGap) LongestGap = gap;
                last = now;
            }
            else
            {
                if (outcome is not null) Unknown++;
                await Task.Delay(1);
            }
        }
    }

    // A gateway that is cut off or gone does not answer. Then the client tries the next one, and stays there while that works.
    private async Task<StoreOutcome?> SendAsync(Mutation operation)
    {
        var answer = gateways[_gateway % gateways.Count].Server.ExecuteAsync(operation);
        var outcome = await Task.WhenAny(answer, Task.Delay(500)) == answer ? await answer : null;
        if (outcome != StoreOutcome.Ok) _gateway++;
        return outcome;
    }

    private sealed class CountOnce(string counter, string id) : Mutation
    {
        public override void Execute(MutationContext context)
        {
            var key = Encoding.UTF8.GetBytes(id);
            if (context.TryGet(key, out _)) return;
            var count = Encoding.UTF8.GetBytes(counter);
            var before = context.TryGet(count, out var value) ? BitConverter.ToInt32(value) : 0;
            context.Put(key, [1]);
            context.Put(count, BitConverter.GetBytes(before + 1));
        }
    }
}
