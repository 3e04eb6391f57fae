using System.Net;
using Gateway.Cluster.Domain;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Cluster.Domain;

/// <summary>A cluster that has joined <see cref="TestRealm"/> as FILES$.</summary>
public abstract class RealmFixture
{
    private ControlDirectory _control = null!;

    internal ManualTime Time { get; private set; } = null!;

    internal UserDirectory Users { get; private set; } = null!;

    internal IControlPlane Control => _control.Control;

    internal Keyring Keyring => new(Users.Domain.Secrets, Time);

    internal DomainRecord Record => Users.Domain.Newest!.Record;

    [SetUp]
    public async Task JoinAsync()
    {
        (_control, Time) = (new ControlDirectory(), new ManualTime());
        Users = _control.Users();
        await TestRealm.JoinAsync(Users);
        var record = Record with { Account = "FILES$" };
        var keys = new DomainKeys(await Keyring.CreateAsync(record, 1));
        await Users.Domain.ChangeAsync(_ => Keyring.With(record, keys), default);
    }

    [TearDown]
    public void RemoveControl() => _control.Dispose();

    /// <summary>Whether ann gets in with a ticket that is sealed with these keys.</summary>
    internal async Task<bool> AdmitsAsync(KeySet keys)
    {
        using var client = new TicketClient(TestTicket.Ann with { Key = Keyring.Open(keys)[0] with { Name = TestRealm.Key.Name, Version = 77 } });
        var logon = await Users.Tickets.AcceptAsync(client.Token, IPAddress.Loopback, default);
        logon.Context?.Dispose();
        return logon.User is not null;
    }
}
