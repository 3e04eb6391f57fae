using Gateway.Cli.Processes;
using Gateway.Replication.Tests.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cli.Processes;

/// <summary>The order of start and stop, and the messages to systemd, with parts that only record their calls.</summary>
[NonParallelizable, FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ProcessHostTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-host").FullName;
    private readonly List<string> _calls = [];
    private readonly ManualTime _time = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly SystemdSocket _systemd;
    private readonly ProcessHost _host;

    public ProcessHostTests()
    {
        _systemd = new SystemdSocket(_directory);
        _host = new ProcessHost("test", NullLoggerFactory.Instance, _time);
    }

    public void Dispose()
    {
        _host.Dispose();
        _systemd.Dispose();
        _stop.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Parts_start_in_order_and_stop_in_reverse()
    {
        Add("a");
        Add("b");
        Add("c");
        var running = RunAsync();

        Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo("READY=1\nSTATUS=Running"));
        Assert.That(Calls(), Is.EqualTo("+a +b +c announce"));
        await _stop.CancelAsync();
        Assert.That(await running, Is.EqualTo(ExitCode.Success));
        Assert.That(Calls(), Is.EqualTo("+a +b +c announce -c -b -a"));
        Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo("STOPPING=1\nSTATUS=Stopping"));
        Assert.That(_systemd.IsEmpty);
    }

    [Test]
    public async Task A_part_that_fails_to_start_stops_those_before_it_and_the_process_is_never_ready()
    {
        Add("a");
        Add("b");
        _host.AddStep("port", () => Throw(new StartException("port 1 is in use")));
        Add("c");

        await Assert.ThatAsync(RunAsync, Throws.TypeOf<StartException>().With.Message.EqualTo("port 1 is in use"));
        Assert.That(Calls(), Is.EqualTo("+a +b -b -a"));
        Assert.That(await _systemd.ReceiveAsync(), Does.StartWith("STOPPING=1"));
        Assert.That(_systemd.IsEmpty);
    }

    [Test]
    public async Task A_part_that_dies_is_reported_and_stops_all_parts()
    {
        var failure = new TaskCompletionSource<Exception>();
        Add("a");
        Add("b").FailsBy(_ => failure.Task, (_, cause) => _calls.Add(cause));
        Add("c");
        var running = RunAsync();
        await _systemd.ReceiveReadyAsync();

        failure.SetResult(new IOException("EIO"));
        Assert.That(await running, Is.EqualTo(ExitCode.Failure));
        Assert.That(Calls(), Is.EqualTo("+a +b +c announce EIO -c -b -a"));
    }

    [Test]
    public async Task A_part_that_dies_ends_the_wait_of_a_later_one()
    {
        var failure = new TaskCompletionSource<Exception>();
        Add("a").FailsBy(_ => failure.Task, (_, cause) => _calls.Add(cause));
        var running = RunWaitingAsync(new TaskCompletionSource().Task);
        await _systemd.ReceiveAsync();

        failure.SetResult(new IOException("EIO"));
        Assert.That(await running, Is.EqualTo(ExitCode.Failure));
        Assert.That(Calls(), Is.EqualTo("+a EIO -a"));
    }

    [Test]
    public async Task A_part_that_ends_because_it_is_stopped_has_not_failed()
    {
        var ended = new TaskCompletionSource<Exception>();
        Add("a").FailsBy(_ => ended.Task, (_, cause) => _calls.Add(cause))
            .StopsBy(_ => Task.FromResult(ended.TrySetResult(new IOException("ended"))));
        var running = RunAsync();
        await _systemd.ReceiveReadyAsync();

        await _stop.CancelAsync();
        Assert.That(await running, Is.EqualTo(ExitCode.Success));
        Assert.That(Calls(), Is.EqualTo("+a announce"));
    }

    [Test]
    public async Task Parts_that_fail_to_stop_do_not_keep_the_others_running()
    {
        Add("a");
        Add("b").StopsBy(_ => throw new IOException("b"));
        Add("c").StopsBy(_ => throw new IOException("c"));
        var running = RunAsync();
        await _systemd.ReceiveReadyAsync();

        await _stop.CancelAsync();
        await Assert.ThatAsync(() => running, Throws.TypeOf<IOException>().With.Message.EqualTo("b"));
        Assert.That(Calls(), Is.EqualTo("+a +b +c announce -a"));
    }

    [Test]
    public async Task A_stop_during_the_start_is_a_success()
    {
        Add("a");
        var running = RunWaitingAsync(new TaskCompletionSource().Task);
        await _systemd.ReceiveAsync();

        await _stop.CancelAsync();
        Assert.That(await running, Is.EqualTo(ExitCode.Success));
        Assert.That(Calls(), Is.EqualTo("+a -a"));
        Assert.That(await _systemd.ReceiveAsync(), Does.StartWith("STOPPING=1"));
    }

    [TestCase(false, "READY=1\nSTATUS=Running")]
    [TestCase(true, "READY=1\nSTATUS=Waiting for etcd")]
    public async Task A_wait_for_other_machines_delays_readiness_only_up_to_a_limit(bool isLong, string ready)
    {
        var etcd = new TaskCompletionSource();
        var running = RunWaitingAsync(etcd.Task);
        Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo("STATUS=Waiting for etcd"));

        if (isLong) _time.Advance(ProcessLifetime.ReadyDelayMax);
        else etcd.SetResult();
        Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo(ready));
        if (etcd.TrySetResult()) Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo("STATUS=Running"));
        Assert.That(Calls(), Is.EqualTo("+later announce"));
        await _stop.CancelAsync();
        await running;
    }

    [Test]
    public void Child_processes_do_not_inherit_the_socket() =>
        Assert.That(new System.Diagnostics.ProcessStartInfo("child").Environment.Keys, Does.Not.Contain(SystemdSocket.Variable));

    [Test]
    public async Task A_socket_that_is_gone_does_not_stop_the_process()
    {
        File.Delete(Path.Combine(_directory, "notify"));
        Add("a");

        Assert.That(await _host.RunAsync(_ => _stop.CancelAsync(), _stop.Token), Is.EqualTo(ExitCode.Success));
        Assert.That(Calls(), Is.EqualTo("+a -a"));
    }

    private static void Throw(Exception error) => throw error;

    private Part<Recorder> Add(string name) => _host.Add(name, () => new Recorder(name, _calls));

    private string Calls() => string.Join(' ', _calls);

    private Task<int> RunAsync() => _host.RunAsync(
        _ =>
        {
            _calls.Add("announce");
            return Task.CompletedTask;
        },
        _stop.Token);

    private Task<int> RunWaitingAsync(Task etcd)
    {
        _host.AddStep("wait", stop => _host.Lifetime.WaitForAsync("etcd", etcd.WaitAsync(stop)));
        Add("later");
        return RunAsync();
    }

    private sealed class Recorder : IAsyncDisposable
    {
        private readonly string _name;
        private readonly List<string> _calls;

        public Recorder(string name, List<string> calls)
        {
            (_name, _calls) = (name, calls);
            calls.Add("+" + name);
        }

        public async ValueTask DisposeAsync()
        {
            await Task.Yield();
            _calls.Add("-" + _name);
        }
    }
}
