using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Replication.Control.Etcd.Api;
using Gateway.Replication.Tests.Owner;
using Gateway.Replication.Tests.Store;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Control.Etcd;

public sealed class EtcdClientTests
{
    private static readonly TxnResponse Answer = new() { Succeeded = true };

    private FakeEtcd _first = null!;
    private FakeEtcd _second = null!;

    [SetUp]
    public async Task SetUp() => (_first, _second) = (await FakeEtcd.StartAsync(), await FakeEtcd.StartAsync());

    [TearDown]
    public async Task TearDown()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
    }

    [Test]
    public async Task A_change_whose_answer_is_lost_is_not_tried_again()
    {
        using var client = Open();
        _first.Methods["Txn"] = FakeEtcd.AbortAsync;
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        Assert.That(() => AskAsync(client, repeatable: false), Throws.TypeOf<ControlPlaneException>().With.Message.Contains("may or may not"));
        Assert.That(_first.Calls, Has.Count.EqualTo(1));
        Assert.That(_second.Calls, Is.Empty);

        // The next call goes to another member.
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    [Test]
    public async Task A_read_goes_on_to_the_next_member()
    {
        using var client = Open();
        _first.Methods["Txn"] = FakeEtcd.AbortAsync;
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        Assert.That(await AskAsync(client, repeatable: true), Is.EqualTo(Answer));
        Assert.That(await AskAsync(client, repeatable: true), Is.EqualTo(Answer));
        Assert.That(_first.Calls, Has.Count.EqualTo(1));
        Assert.That(_second.Calls, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task A_change_goes_on_when_nobody_listens_at_the_first_member()
    {
        using var client = Open(NobodyListens(), _second.Address);
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    [Test]
    public async Task A_change_goes_on_when_the_first_member_takes_no_connection()
    {
        // The kernel accepts the connection, but nobody answers the TLS handshake.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var client = Open(TimeSpan.FromSeconds(1), new Uri($"https://{silent.LocalEndpoint}"), _second.Address);
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    [Test]
    public async Task A_change_goes_on_when_the_first_member_knows_no_leader()
    {
        using var client = Open();
        _first.Methods["Txn"] = call => FakeEtcd.FailAsync(call, StatusCode.Unavailable, "etcdserver: no leader");
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    [Test]
    public async Task A_call_requires_that_the_member_knows_a_leader()
    {
        using var client = Open();
        _first.Methods["Txn"] = call => call.Request.Headers["hasleader"] == "true"
            ? FakeEtcd.SayAsync(call, Answer)
            : FakeEtcd.FailAsync(call, StatusCode.InvalidArgument, "a call that may wait for a leader");
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    [Test]
    public void What_one_member_refuses_is_not_asked_of_another()
    {
        using var client = Open();
        _first.Methods["Txn"] = call => FakeEtcd.FailAsync(call, StatusCode.InvalidArgument, "etcdserver: request is too large");
        Assert.That(
            () => AskAsync(client, repeatable: false),
            Throws.TypeOf<ControlPlaneException>().With.Message.EqualTo("etcd refused: etcdserver: request is too large"));
        Assert.That(_second.Calls, Is.Empty);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_member_that_hangs_is_left_after_a_while(bool repeatable)
    {
        var time = new ManualTime();
        using var client = new EtcdClient(
            new EtcdOptions { Endpoints = [_first.Address, _second.Address] }, time, NullLogger.Instance);
        var arrived = new TaskCompletionSource();
        _first.Methods["Txn"] = call =>
        {
            arrived.TrySetResult();
            return FakeEtcd.HangAsync(call);
        };
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        var asked = AskAsync(client, repeatable);
        await arrived.Task;
        Assert.That(asked.IsCompleted, Is.False);
        time.Advance(TimeSpan.FromSeconds(2));
        if (repeatable) Assert.That(await asked, Is.EqualTo(Answer));
        else Assert.That(() => asked, Throws.TypeOf<ControlPlaneException>().With.Message.Contains("no answer in 2 s"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task With_hedging_a_member_that_hangs_costs_one_delay_and_gets_no_change(bool repeatable)
    {
        var time = new ManualTime();
        var options = new EtcdOptions { Endpoints = [_first.Address, _second.Address], HedgeDelay = EtcdOptions.UsualHedgeDelay };
        using var client = new EtcdClient(options with { ConnectTimeout = TimeSpan.FromMinutes(1) }, time, NullLogger.Instance);
        var arrived = new TaskCompletionSource();
        _first.Methods["Txn"] = _first.Methods["Range"] = call =>
        {
            arrived.TrySetResult();
            return FakeEtcd.HangAsync(call);
        };
        _second.Methods["Range"] = call => FakeEtcd.SayAsync(call, new RangeResponse());
        _second.Methods["Txn"] = call => FakeEtcd.SayAsync(call, Answer);
        var asked = AskAsync(client, repeatable);
        await arrived.Task;
        time.Advance(EtcdOptions.UsualHedgeDelay);
        Assert.That(await asked, Is.EqualTo(Answer));
        Assert.That(_first.Calls, Is.EqualTo(new[] { repeatable ? "Txn" : "Range" }));

        client.Use([_second.Address]);
        Assert.That(await AskAsync(client, repeatable), Is.EqualTo(Answer));
        Assert.That(_first.Calls, Has.Count.EqualTo(1));
    }

    [Test]
    public void With_hedging_a_change_whose_answer_is_lost_is_not_tried_again()
    {
        var options = PatientOptions.For([_first.Address, _second.Address]) with { HedgeDelay = TimeSpan.FromMinutes(1) };
        using var client = new EtcdClient(options, TimeProvider.System, NullLogger.Instance);
        _first.Methods["Range"] = call => FakeEtcd.SayAsync(call, new RangeResponse());
        _first.Methods["Txn"] = FakeEtcd.AbortAsync;
        Assert.That(() => AskAsync(client, repeatable: false), Throws.TypeOf<ControlPlaneException>().With.Message.Contains("may or may"));
        Assert.That(_second.Calls, Is.Empty);
    }

    // A machine that has lost power and is back resets its old connections only when something arrives on them.
    [Test]
    public async Task With_hedging_a_connection_from_before_a_power_cut_fails_no_change([Values(1, 2)] int members)
    {
        Uri[] addresses = [_first.Address, _second.Address];
        var options = PatientOptions.For(addresses[..members]) with { HedgeDelay = EtcdOptions.UsualHedgeDelay, CallTimeout = TimeSpan.FromMinutes(1) };
        using var client = new EtcdClient(options, TimeProvider.System, NullLogger.Instance);
        var changedOn = new ConcurrentBag<string>();
        string[] forgotten = [];
        foreach (var member in (FakeEtcd[])[_first, _second])
        {
            member.Methods["Range"] = call => AnswerAsync(call, new RangeResponse());
            member.Methods["Txn"] = call => AnswerAsync(call, Answer);
        }

        for (var cut = 0; cut < 3; cut++)
        {
            Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
            forgotten = [.. changedOn];
        }

        Assert.That(changedOn, Has.Count.EqualTo(3));

        Task AnswerAsync(HttpContext call, IMessage answer)
        {
            if (forgotten.Contains(call.Connection.Id))
            {
                call.Features.GetRequiredFeature<IConnectionLifetimeFeature>().Abort();
                return Task.CompletedTask;
            }

            if (answer is TxnResponse) changedOn.Add(call.Connection.Id);
            return FakeEtcd.SayAsync(call, answer);
        }
    }

    [Test]
    public async Task When_nobody_answers_it_says_so_after_a_while()
    {
        var time = new ManualTime();
        using var client = new EtcdClient(new EtcdOptions { Endpoints = [NobodyListens()] }, time, NullLogger.Instance);
        var asked = AskAsync(client, repeatable: true);
        while (!asked.IsCompleted)
        {
            time.Advance(TimeSpan.FromMilliseconds(200));
            await Task.Yield();
        }

        Assert.That(() => asked, Throws.TypeOf<ControlPlaneException>().With.Message.Contains("does not answer"));
        Assert.That(time.GetElapsedTime(0), Is.GreaterThan(TimeSpan.FromSeconds(5)));
    }

    [Test]
    public async Task A_member_that_closes_its_connection_is_connected_to_again()
    {
        using var client = Open(_first.Address);
        var closed = new ConcurrentQueue<string>();
        var readOn = "";
        _first.Methods["Range"] = call =>
        {
            readOn = call.Connection.Id;
            return FakeEtcd.SayAsync(call, new RangeResponse());
        };
        _first.Methods["Txn"] = async call =>
        {
            closed.Enqueue(call.Connection.Id);

            // GOAWAY
            call.Features.Get<IConnectionLifetimeNotificationFeature>()!.RequestClose();
            await FakeEtcd.SayAsync(call, Answer);
        };
        for (var i = 0; i < 5; i++)
        {
            Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));

            // The outcome of a change that crosses the GOAWAY is unknown. So only reads are sent until one has a new connection.
            await TestCluster.UntilAsync(ReadsOnNewConnectionAsync, "a new connection");
        }

        Assert.That(closed, Has.Count.EqualTo(5).And.Unique);

        async Task<bool> ReadsOnNewConnectionAsync()
        {
            await client.AskAsync((calls, options) => new KV.KVClient(calls).RangeAsync(new RangeRequest(), options).ResponseAsync, repeatable: true, default);
            return !closed.Contains(readOn);
        }
    }

    [Test]
    public async Task A_token_that_has_expired_is_replaced_and_the_call_made_again()
    {
        using var client = OpenAs("gw");
        var tokens = 0;
        _first.Methods["Authenticate"] = call => FakeEtcd.SayAsync(
            call, new AuthenticateResponse { Token = $"token.{++tokens}" });
        _first.Methods["Txn"] = call => call.Request.Headers["token"] == $"token.{tokens}"
            ? FakeEtcd.SayAsync(call, Answer)
            : FakeEtcd.FailAsync(call, StatusCode.Unauthenticated, "etcdserver: invalid auth token");
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
        tokens++;
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
        Assert.That(_first.Calls, Is.EqualTo(new[] { "Authenticate", "Txn", "Txn", "Authenticate", "Txn" }));
    }

    [Test]
    public void A_wrong_password_is_reported_and_not_tried_elsewhere()
    {
        using var client = OpenAs("gw");
        _first.Methods["Authenticate"] = call => FakeEtcd.FailAsync(
            call, StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password");
        Assert.That(
            () => AskAsync(client, repeatable: false),
            Throws.TypeOf<ControlPlaneException>().With.Message.Contains("invalid user ID or password"));
        Assert.That(_first.Calls, Has.Count.EqualTo(1));
        Assert.That(_second.Calls, Is.Empty);
    }

    [Test]
    public async Task Without_authentication_there_is_no_token()
    {
        using var client = OpenAs("gw");
        _first.Methods["Authenticate"] = call => FakeEtcd.FailAsync(
            call, StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled");
        _first.Methods["Txn"] = call => call.Request.Headers.ContainsKey("token")
            ? FakeEtcd.FailAsync(call, StatusCode.Internal, "a token")
            : FakeEtcd.SayAsync(call, Answer);
        Assert.That(await AskAsync(client, repeatable: false), Is.EqualTo(Answer));
    }

    private static IEnumerable<TestCaseData> Oddities =>
    [
        new(Body("00000000021001", end: false), "No grpc-status") { TestName = "no status" },
        new(Body("0000000003"), "Unexpected end") { TestName = "cut off" },
        new(Body("00000000020affff"), "not etcd") { TestName = "malformed" },
        new(Body("0001000001"), "exceeds") { TestName = "too long" },
        new(Body(""), "Failed to deserialize") { TestName = "no message" },
        new((Func<HttpContext, Task>)NotFound, "404") { TestName = "no gRPC" },
    ];

    [TestCaseSource(nameof(Oddities))]
    public void A_change_is_lost_when_its_answer_makes_no_sense(Func<HttpContext, Task> answer, string complaint)
    {
        using var client = Open(_first.Address);
        _first.Methods["Txn"] = answer;
        Assert.That(
            () => AskAsync(client, repeatable: false),
            Throws.TypeOf<ControlPlaneException>().With.Message.Match($"may or may not have applied the change: .*{complaint}"));
        Assert.That(_first.Calls, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_caller_can_give_up()
    {
        using var client = Open(_first.Address);
        using var end = new CancellationTokenSource();
        var arrived = new TaskCompletionSource();
        _first.Methods["Txn"] = call =>
        {
            arrived.SetResult();
            return FakeEtcd.HangAsync(call);
        };
        var asked = AskAsync(client, repeatable: false, end.Token);
        await arrived.Task;
        await end.CancelAsync();
        Assert.That(() => asked, Throws.InstanceOf<OperationCanceledException>());
    }

    private static Func<HttpContext, Task> Body(string hex, bool end = true) => async call =>
    {
        await call.Response.Body.WriteAsync(Convert.FromHexString(hex));
        if (end) FakeEtcd.End(call, StatusCode.OK);
    };

    private static Task NotFound(HttpContext call)
    {
        call.Response.StatusCode = 404;
        return Task.CompletedTask;
    }

    private static Uri NobodyListens()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return new Uri($"http://{listener.LocalEndpoint}");
    }

    private static Task<TxnResponse> AskAsync(EtcdClient client, bool repeatable, CancellationToken cancellation = default) =>
        client.AskAsync(
            (calls, options) => new KV.KVClient(calls).TxnAsync(new TxnRequest(), options).ResponseAsync, repeatable, cancellation);

    private EtcdClient OpenAs(string user) => new(
        new EtcdOptions
        {
            Endpoints = [_first.Address, _second.Address],
            Credentials = new EtcdCredentials(user, "secret"),
        },
        TimeProvider.System,
        NullLogger.Instance);

    // The first call of a busy test run may take seconds. Tests of time limits have a clock of their own.
    private EtcdClient Open(params Uri[] addresses) => Open(TimeSpan.FromSeconds(30), addresses);

    /// <param name="connectTimeout">On a busy machine even a connection to this process can take seconds.</param>
    private EtcdClient Open(TimeSpan connectTimeout, params Uri[] addresses) => new(
        PatientOptions.For(addresses.Length == 0 ? [_first.Address, _second.Address] : addresses) with { ConnectTimeout = connectTimeout },
        TimeProvider.System,
        NullLogger.Instance);
}
