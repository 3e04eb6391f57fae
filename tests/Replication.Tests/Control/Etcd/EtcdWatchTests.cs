using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Replication.Control.Etcd.Api;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Control.Etcd;

public sealed class EtcdWatchTests
{
    private readonly List<RangeResponse> _lists = [];
    private readonly List<long> _starts = [];
    private FakeEtcd _fake = null!;
    private EtcdStore _store = null!;
    private EtcdWatch _watch = null!;

    [SetUp]
    public async Task SetUp()
    {
        _lists.Clear();
        _starts.Clear();
        _fake = await FakeEtcd.StartAsync();
        _fake.Methods["Range"] = call =>
        {
            var next = _lists[0];
            if (_lists.Count > 1) _lists.RemoveAt(0);
            return FakeEtcd.SayAsync(call, next);
        };
        var options = PatientOptions.For([_fake.Address]);
        _store = new EtcdStore(new EtcdClient(options, TimeProvider.System, NullLogger.Instance), "/r/");
        _watch = new EtcdWatch(_store, "w/", TimeProvider.System, NullLogger.Instance);
    }

    [TearDown]
    public async Task TearDown()
    {
        _watch.Dispose();
        _store.Dispose();
        await _fake.DisposeAsync();
    }

    [Test]
    public async Task Changes_that_came_together_are_reported_as_one()
    {
        _lists.Add(List(7, ("/r/w/a", "1", 5)));
        Play(async call =>
        {
            await FakeEtcd.TellAsync(call, Changes(("/r/w/b", "2", 8), ("/r/w/b", "3", 9), ("/r/w/a", null, 10)));
            await FakeEtcd.HangAsync(call);
        });
        Assert.That(await NextAsync(), Is.EqualTo("w/a=1@5"));
        Assert.That(await NextAsync(), Is.EqualTo("w/b=3@9"));
        Assert.That(_starts, Is.EqualTo(new[] { 8 }));
    }

    [Test]
    public async Task After_a_break_everything_is_listed_and_only_changes_are_reported()
    {
        _lists.Add(List(7, ("/r/w/a", "1", 5)));
        _lists.Add(List(8, ("/r/w/a", "1", 5)));
        _lists.Add(List(9, ("/r/w/a", "2", 9)));
        Play(FakeEtcd.AbortAsync, call => FakeEtcd.SayAsync(call, Changes()), FakeEtcd.HangAsync);
        Assert.That(await NextAsync(), Is.EqualTo("w/a=1@5"));
        Assert.That(await NextAsync(), Is.EqualTo("w/a=2@9"));
    }

    [Test]
    public async Task A_watch_leaves_a_member_that_keeps_its_stream_but_answers_no_read()
    {
        _lists.Add(List(7, ("/r/w/a", "1", 5)));
        Play(FakeEtcd.HangAsync);
        await using var other = await FakeEtcd.StartAsync();
        other.Methods["Range"] = other.Methods["Watch"] = FakeEtcd.HangAsync;
        var options = new EtcdOptions
        {
            Endpoints = [_fake.Address, other.Address],
            ConnectTimeout = TimeSpan.FromSeconds(30),
            CallTimeout = TimeSpan.FromMinutes(1),
            HedgeDelay = EtcdOptions.UsualHedgeDelay,
        };
        using var store = new EtcdStore(new EtcdClient(options, TimeProvider.System, NullLogger.Instance), "/r/");
        using var watch = new EtcdWatch(store, "w/", TimeProvider.System, NullLogger.Instance);
        Assert.That((await watch.NextAsync(default)).Values["w/a"].Json, Is.EqualTo("1"));

        _fake.Methods["Range"] = FakeEtcd.HangAsync;
        other.Methods["Watch"] = _fake.Methods["Watch"];
        other.Methods["Range"] = call => FakeEtcd.SayAsync(call, List(9, ("/r/w/a", "2", 9)));
        Assert.That((await watch.NextAsync(default)).Values["w/a"].Json, Is.EqualTo("2"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task What_was_compacted_away_is_listed(bool isCanceled)
    {
        _lists.Add(List(7, ("/r/w/a", "1", 5)));
        _lists.Add(List(20, ("/r/w/a", "2", 15), ("/r/w/b", "3", 16)));
        Play(
            async call =>
            {
                await FakeEtcd.TellAsync(call, new WatchResponse { Canceled = isCanceled, CompactRevision = 4 });
                await FakeEtcd.HangAsync(call);
            },
            FakeEtcd.HangAsync);
        Assert.That(await NextAsync(), Is.EqualTo("w/a=1@5"));
        Assert.That(await NextAsync(), Is.EqualTo("w/a=2@15 w/b=3@16"));
        Assert.That(_starts[^1], Is.EqualTo(21));
    }

    [Test]
    public async Task A_caller_that_gave_up_can_go_on_later()
    {
        _lists.Add(List(7, ("/r/w/a", "1", 5)));
        var change = new TaskCompletionSource();
        Play(async call =>
        {
            await FakeEtcd.TellAsync(call, Changes());
            await change.Task;
            await FakeEtcd.TellAsync(call, Changes(("/r/w/a", "2", 8)));
            await FakeEtcd.HangAsync(call);
        });
        await NextAsync();
        using var end = new CancellationTokenSource();
        var next = _watch.NextAsync(end.Token).AsTask();
        await end.CancelAsync();
        Assert.That(() => next, Throws.InstanceOf<OperationCanceledException>());
        change.SetResult();
        Assert.That(await NextAsync(), Is.EqualTo("w/a=2@8"));
    }

    [Test]
    public async Task When_etcd_refuses_the_watch_ends()
    {
        _lists.Add(List(7));
        Play(FakeEtcd.AbortAsync);
        Assert.That(await NextAsync(), Is.Empty);
        _fake.Methods["Range"] = call => FakeEtcd.FailAsync(call, StatusCode.PermissionDenied, "etcdserver: permission denied");
        Assert.That(async () => await NextAsync(), Throws.TypeOf<ControlPlaneException>().With.Message.Contains("permission denied"));
    }

    private static RangeResponse List(long revision, params (string Key, string? Value, long Revision)[] values) => new()
    {
        Header = new ResponseHeader { Revision = revision },
        Kvs = { values.Select(KeyValueOf) },
    };

    private static WatchResponse Changes(params (string Key, string? Value, long Revision)[] values) => new()
    {
        Events =
        {
            values.Select(value => new Event
            {
                Type = value.Value is null ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
                Kv = KeyValueOf(value),
            }),
        },
    };

    private static KeyValue KeyValueOf((string Key, string? Value, long Revision) value) => new()
    {
        Key = ByteString.CopyFromUtf8(value.Key),
        Value = ByteString.CopyFromUtf8(value.Value ?? ""),
        ModRevision = value.Revision,
    };

    // Plays each stream once. The last one is played for all further calls too.
    private void Play(params Func<HttpContext, Task>[] streams)
    {
        var played = 0;
        _fake.Methods["Watch"] = async call =>
        {
            _starts.Add((await FakeEtcd.ReadAsync(call, WatchRequest.Parser)).CreateRequest.StartRevision);
            await call.Response.Body.FlushAsync();
            await streams[Math.Min(played++, streams.Length - 1)](call);
        };
    }

    private async Task<string> NextAsync()
    {
        var view = await _watch.NextAsync(CancellationToken.None);
        return string.Join(' ', view.Values.Select(pair => $"{pair.Key}={pair.Value.Json}@{pair.Value.Version}"));
    }
}
