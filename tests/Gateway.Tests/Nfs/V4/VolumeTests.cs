using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.NfsClient;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Replication.Store;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;

namespace Gateway.Tests.Nfs.V4;

/// <summary>Two volumes at one gateway, which come and go.</summary>
public sealed class VolumeTests : Nfs4Fixture
{
    private readonly MemoryVolumeStore _secondStore = new();
    private FileTree _second = null!;

    [SetUp]
    public async Task OpenASecondVolume()
    {
        Table.Declare("files");
        Table.Declare("second");
        Server.CarrierOf = address => address.Equals(OtherAddress) ? "second" : "files";
        await OpenSecondAsync();
    }

    [TearDown]
    public async Task CloseTheSecondVolume() => await _second.DisposeAsync();

    [Test]
    public async Task Two_addresses_are_two_servers_of_one_scope()
    {
        await using var host = await RpcHost.StartAsync(new IPEndPoint(OtherAddress, 0), new(), TimeProvider.System, Server.Program);
        using var there = new Nfs4Client(() => new RpcConnection(new IPEndPoint(OtherAddress, host.EndPoint.Port)), ClientName);
        await CloseSecondAsync();
        await OpenSecondAsync(newestPeer: 0);

        var (first, second) = (Client.ExchangeId().Last<ExchangeId4Res>(), there.Start().ExchangeId().Last<ExchangeId4Res>());

        Assert.That(second.ServerScope.ToArray(), Is.EqualTo(first.ServerScope.ToArray()));
        Assert.That(second.ServerOwner.ToArray(), Is.Not.EqualTo(first.ServerOwner.ToArray()));
        Assert.That((second.Client == first.Client, Rows('c')), Is.EqualTo((false, 1)), "each has its row in the volume of its address");
    }

    [Test]
    public async Task A_change_in_a_volume_that_moves_alone_is_made_once()
    {
        var second = Run(At("/second").GetFh()).Handle;
        var request = InRoot.MakeDirectory("a").PutFh(second).MakeDirectory("b");
        _secondStore.Interfere = call => call == StoreCall.Execute ? new StoreInterference(StoreOutcome.Unavailable, AfterEffect: true) : null;
        ExpectClosed(() => Client.Call(request));
        _secondStore.Interfere = null;

        await CloseSecondAsync();
        ExpectClosed(() => Client.Call(request), "the volume is not here");
        await OpenSecondAsync();

        Expect(Ok, request);
        Expect(CrossDevice, InRoot.SaveFh().PutFh(second).Rename("a", "c"));
    }

    [Test]
    public void Content_is_copied_between_volumes_and_not_cloned()
    {
        var both = At(MakeFile("source", "content")).SaveFh().Then(At("/second")).OpenNew("target", Nfs4CreateMode.Unchecked);
        Expect(CrossDevice, both.Add(Nfs4Operation.Clone, default(Clone4Args).Write));

        var reply = Run(both.Add(Nfs4Operation.Copy, default(Copy4Args).Write).Commit().Read());

        Assert.That(reply.Content, Is.EqualTo(Utf8("content")));
        Assert.That(reply.Last<Copy4Res>(), Is.EqualTo(new Copy4Res(7, Stability: 0, reply.Last<ulong>())));
    }

    [Test]
    public async Task A_connection_from_before_a_takeover_changes_nothing_there()
    {
        var second = At(Run(At("/second").GetFh()).Handle);
        await CloseSecondAsync();
        Run(Empty);
        await OpenSecondAsync(keepsConnections: true);

        ExpectClosed(() => Client.Call(second.MakeDirectory("late")));

        Assert.That(Client.Call(second.ReadDir(), slot: 1).Names, Is.Empty);
    }

    [Test]
    public async Task A_connection_from_before_a_takeover_gets_no_slot()
    {
        Run(Empty);
        await Server.CloseAsync(Tree);
        Server.Open("files", Tree, Host.Handler.NewestPeer);

        ExpectClosed(() => Client.Call(Empty));
        Expect(Ok, Empty);
    }

    [Test]
    public async Task A_session_or_lock_is_not_called_unknown_while_its_volume_may_be_on_its_way()
    {
        var locks = Run(At("/second").OpenNew("file").Lock(Nfs4Stateid.Current)).Stateid;
        var unknown = Empty.Add(Nfs4Operation.Sequence, (Client.NextOn(0) with { Session = 7 }).Write);
        await CloseSecondAsync();

        ExpectClosed(() => Client.Exchange(unknown));
        await OpenSecondAsync();

        Assert.That(Client.Exchange(unknown).Status, Is.EqualTo(BadSession));
        Assert.That(Run(Empty.TestStateids(locks)).Last<Nfs4Status[]>(), Is.EqualTo([Ok]));
    }

    [Test]
    public void A_stateid_is_freed_whichever_volume_has_it()
    {
        foreach (var path in new[] { "/files", "/second" })
        {
            var opened = Run(At(path).OpenNew("file").Lock(Nfs4Stateid.Current).Unlock(Nfs4Stateid.Current));
            Expect(Ok, Empty.FreeStateid(opened.Stateid));
            Run(At(path).Lookup("file").Close(opened.Last<Open4Res>().Stateid));
            Assert.That(Run(Empty.TestStateids(opened.Stateid, opened.Last<Open4Res>().Stateid)).Last<Nfs4Status[]>(), Is.EqualTo([BadStateid, BadStateid]));
        }
    }

    private async Task OpenSecondAsync(long? newestPeer = null, bool keepsConnections = false)
    {
        _secondStore.StartNextEpoch();
        _second = await FileTree.OpenAsync(_secondStore, new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero }, Time, NullLogger.Instance);
        Server.Open("second", _second, newestPeer ?? Host.Handler.NewestPeer);
        Table.Open("second", _second, newestPeer ?? Host.Handler.NewestPeer);
        if (!keepsConnections) Client.Disconnect();
    }

    private async Task CloseSecondAsync()
    {
        Table.Close("second");
        await Server.CloseAsync(_second);
        await _second.DisposeAsync();
    }
}
