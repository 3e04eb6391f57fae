using System.Net;
using Gateway.EtcdServer;
using Gateway.Kubernetes.Services;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;
using Gateway.Tests.Nfs.Locks;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Kubernetes.Services;

/// <summary>The second client waits for a lock. Of three Services, 10.80.0.2 leads to the gateway.</summary>
[TestFixture]
internal sealed class GrantRelayTests : LockFixture
{
    private static readonly Dictionary<IPEndPoint, IPAddress> Routes = Enumerable.Range(1, 3)
        .ToDictionary(last => IPEndPoint.Parse($"10.80.0.{last}:2049"), last => last == 2 ? IPAddress.Loopback : IPAddress.None);

    private protected override int? RelayPort { get; } = FreePort.Find();

    [SetUp]
    public async Task WaitAsync()
    {
        await Two.StartLockManagerAsync();
        await One.LockAsync(Handle, 0, 0);
        Assert.That(await Two.LockAsync(Handle, 0, 0, block: true), Is.EqualTo(Nlm4Status.Blocked));
    }

    [TestCase("10.80.0.2", 1)]
    [TestCase("10.80.0.3", 3)]
    public async Task The_grant_comes_from_each_Service_until_the_kernel_takes_it(string mounted, int calls)
    {
        await using var relay = await StartAsync(source => Two.Answer = $"{source}" == mounted ? Nlm4Status.Granted : Nlm4Status.Denied);
        await One.UnlockAsync(Handle, 0, 0);
        await Eventually.HoldsAsync(() => !Two.Granted.IsEmpty && Server.PendingGrants == 0);

        Assert.That(Two.Granted.Select(call => call.From), Is.EqualTo(Enumerable.Repeat(Two.Address, calls)));
        Assert.That((await One.TestAsync(Handle, 0, 0)).Status, Is.EqualTo(Nlm4Status.Denied));
    }

    [Test]
    public async Task A_lock_that_cannot_be_passed_on_is_freed()
    {
        var isTried = false;
        await using var relay = await StartAsync(_ =>
        {
            isTried = true;
            throw new IOException("no connection tracking");
        });
        await One.UnlockAsync(Handle, 0, 0);
        await Eventually.HoldsAsync(() => isTried && !Tree.Locks.ListAll().Any());
        Assert.That(Two.Granted, Is.Empty);
    }

    [Test]
    public async Task A_client_without_a_relay_is_called_directly()
    {
        await One.UnlockAsync(Handle, 0, 0);
        await Eventually.HoldsAsync(() => !Two.Granted.IsEmpty);
        Assert.That(Two.Granted.First().From, Is.EqualTo(IPAddress.Loopback));
    }

    private Task<RpcHost> StartAsync(Action<IPAddress> translate) => RpcHost.StartAsync(
        new IPEndPoint(Two.Address, RelayPort!.Value), new RpcLimits(), TimeProvider.System,
        new GrantRelay(() => Routes, NullLogger.Instance) { PortmapPort = PortmapPort, TranslateSource = (_, _, source) => translate(source) });
}
