using Gateway.Cluster.Alerts;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Identity.Users;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests;

public sealed class BackgroundLoopTests
{
    private ManualTime _time = null!;
    private Lines _log = null!;
    private BackgroundLoops _loops = null!;

    private LoopReport Report => _loops.Reports.Single();

    [SetUp]
    public void SetUp() => _loops = new BackgroundLoops(_time = new ManualTime(), _log = new Lines());

    [Test]
    public async Task A_step_that_throws_anything_is_reported_and_repeated_until_it_succeeds()
    {
        var (steps, isBroken) = (0, true);
        await using var loop = new BackgroundLoop("renew things", _loops, _log);
        loop.Start(_ =>
        {
            Interlocked.Increment(ref steps);
            return Volatile.Read(ref isBroken) ? throw new KeyNotFoundException("no such thing") : Task.FromResult(Timeout.InfiniteTimeSpan);
        });
        Assert.That((Report.LastError, Report.LastSuccess, Alerts().Count), Is.EqualTo(("no such thing", (DateTimeOffset?)null, 0)));

        await AdvanceUntilAsync(() => Volatile.Read(ref steps) > 2 && Alerts().Count == 1);
        Assert.That(Alerts()[0].Summary, Is.EqualTo("Gateway a cannot renew things"));
        Assert.That(Alerts()[0].Advice, Does.EndWith("no such thing"));
        Assert.That(_log.All, Is.EqualTo(new[] { "Error: Cannot renew things, and will try again." }), "once, with its stack trace");

        Volatile.Write(ref isBroken, false);
        await AdvanceUntilAsync(() => Report.LastSuccess is not null);
        Assert.That((Report.LastError, Alerts().Count), Is.EqualTo(("no such thing", 0)));
    }

    [Test]
    public async Task An_alert_about_etcd_stands_for_the_loops_that_wait_for_it()
    {
        await using var loop = new BackgroundLoop("read", _loops, _log);
        loop.Start(_ => throw new ControlPlaneException("no leader"));
        _time.Advance(LoopAlerts.Patience);
        Assert.That((Alerts(hasControlAlert: true).Count, Alerts().Count), Is.EqualTo((0, 1)));
        Assert.That(_log.All, Is.EqualTo(new[] { "Warning: Cannot read, and will try again: no leader" }));
    }

    [Test]
    public async Task A_loop_that_has_finished_or_is_stopped_is_not_listed()
    {
        var (finished, stopped) = (new BackgroundLoop("a", _loops, _log), new BackgroundLoop("b", _loops, _log));
        finished.Start(_ => Task.FromResult(BackgroundLoop.Finished));
        stopped.Start(Timeout.InfiniteTimeSpan, stop => Task.Delay(Timeout.Infinite, stop));
        Assert.That(Report.Name, Is.EqualTo("b"));

        foreach (var loop in (BackgroundLoop[])[finished, stopped, stopped]) await loop.DisposeAsync();
        Assert.That((_loops.Reports.Count, _log.All.Length), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task A_watch_survives_a_fault_in_what_it_calls()
    {
        using var directory = new ControlDirectory();
        var (calls, seen) = (0, 0);
        await using var watch = new ControlWatch(directory.Control, "key", LearnAsync, _loops, NullLogger.Instance);
        await directory.Control.CompareAndSetAsync("key", 0, "1", default);
        await AdvanceUntilAsync(() => Volatile.Read(ref seen) == 1 && Report.FailingSince is null);
        Assert.That((Report.LastError, _log.All.Length), Is.EqualTo(("a bug", 1)));

        Task LearnAsync(ControlView view, CancellationToken cancellation)
        {
            if (++calls == 1) throw new InvalidCastException("a bug");

            Volatile.Write(ref seen, view.Values.Count);
            return Task.CompletedTask;
        }
    }

    private List<Alert> Alerts(bool hasControlAlert = false) => [.. LoopAlerts.Find(_loops.Reports, "a", hasControlAlert, _time.GetUtcNow())];

    private Task AdvanceUntilAsync(Func<bool> holds) => Eventually.HoldsAsync(() =>
    {
        _time.Advance(TimeSpan.FromSeconds(4));
        return holds();
    });

    private sealed class Lines : ILogger
    {
        private readonly System.Collections.Concurrent.ConcurrentQueue<string> _lines = new();

        public string[] All => [.. _lines];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _lines.Enqueue($"{logLevel}: {formatter(state, exception)}");
    }
}
