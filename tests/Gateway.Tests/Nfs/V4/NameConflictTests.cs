using System.Net;
using Gateway.Nfs.V4;
using Gateway.Protocol.Nfs4;
using Compound = Gateway.NfsClient.V4.Compound;

namespace Gateway.Tests.Nfs.V4;

/// <summary>For how long a host counts as refused because another one has its name.</summary>
public sealed class NameConflictTests : Nfs4Fixture
{
    [Test]
    public void It_ends_when_the_host_has_another_name()
    {
        Refuse(OtherAddress);
        Assert.That(Server.ListNameConflicts(), Is.EqualTo([new NameConflict(OtherAddress, ClientName, IPAddress.Loopback)]));
        StartClient("third");
        Assert.That(Server.ListNameConflicts(), Has.Count.EqualTo(1));

        StartClient("renamed", OtherAddress);
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    [Test]
    public void It_ends_when_the_other_host_unmounts()
    {
        Refuse(OtherAddress);
        Client.Exchange(Compound.Empty.DestroySession(Client.Session)).EnsureOk();
        Client.Exchange(Compound.Empty.DestroyClient(Client.Id)).EnsureOk();
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    /// <summary>A host that has restarted with a new address is refused until its former self is silent.</summary>
    [Test]
    public async Task It_ends_when_the_other_host_is_silent()
    {
        Refuse(OtherAddress);
        await PassAsync(95);
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    [Test]
    public void It_ends_an_hour_after_the_last_refusal()
    {
        Refuse(OtherAddress);
        Time.Advance(NameConflicts.KeptMax / 2);
        Refuse(OtherAddress);
        Time.Advance(NameConflicts.KeptMax / 2);
        Assert.That(Server.ListNameConflicts(), Has.Count.EqualTo(1));

        Time.Advance(NameConflicts.KeptMax / 2);
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    [Test]
    public void It_ends_when_version_4_is_switched_off()
    {
        Refuse(OtherAddress);
        Server.Options = new Nfs4Options();
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    [Test]
    public void Only_so_many_hosts_are_kept()
    {
        for (var host = 0; host <= NameConflicts.HostsMax; host++) Refuse(new IPAddress([127, 0, 1, (byte)(host + 1)]));
        Assert.That(Server.ListNameConflicts(), Has.Count.EqualTo(NameConflicts.HostsMax));
    }

    [TestCase(true, 2UL, 1UL)]
    [TestCase(true, 2UL, 3UL, 1UL)]
    [TestCase(false, 2UL, 3UL, 4UL, 5UL)]
    [TestCase(false, 1UL, 1UL, 2UL, 2UL)]
    [TestCase(false, ulong.MaxValue, 1UL, ulong.MaxValue, 1UL)]
    public void Behind_one_address_it_begins_when_a_displaced_client_returns(bool isShared, params ulong[] verifiers)
    {
        foreach (var verifier in verifiers)
        {
            var next = NewClient(ClientName);
            next.Verifier = verifier;
            next.ExchangeId().EnsureOk();
            next.CreateSession().EnsureOk();
        }

        var conflict = new NameConflict(IPAddress.Loopback, ClientName, IPAddress.Loopback) { IsShared = true };
        Assert.That(Server.ListNameConflicts(), isShared ? Is.EqualTo([conflict]) : Is.Empty);
        Time.Advance(NameConflicts.KeptMax);
        Assert.That(Server.ListNameConflicts(), Is.Empty);
    }

    private void Refuse(IPAddress host)
    {
        var clone = NewClient(ClientName, host);
        clone.Verifier = 2;
        Assert.That(clone.ExchangeId().Status, Is.EqualTo(Nfs4Status.ClientIdInUse));
    }
}
