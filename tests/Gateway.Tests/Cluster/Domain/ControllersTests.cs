using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Domain;
using Gateway.Identity.Kerberos;
using Gateway.Replication.Tests.Store;

namespace Gateway.Tests.Cluster.Domain;

public sealed class ControllersTests
{
    [TestCase("7FFFFFFF", typeof(IOException))]
    [TestCase("00000003010203", typeof(KerberosException))]
    [TestCase("", typeof(OperationCanceledException))]
    public async Task A_broken_or_silent_KDC_ends_the_logon(string reply, Type failure)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var (time, kdc) = (new ManualTime(), new Controller("CORP.TEST", "dc1", IPAddress.Loopback, ((IPEndPoint)listener.LocalEndpoint).Port));
        var logon = new Controllers(time).LimitAsync(TimeSpan.FromSeconds(1), LogOnAsync, default);
        using var peer = await listener.AcceptSocketAsync();
        if (reply.Length == 0) time.Advance(TimeSpan.FromSeconds(1));
        else await peer.SendAsync(Convert.FromHexString(reply));

        await Assert.ThatAsync(() => logon, Throws.InstanceOf(failure));

        async Task<bool> LogOnAsync(CancellationToken limit)
        {
            using var tickets = kdc.OpenTickets(limit);
            await tickets.LogOnAsync("ann", "password");
            return true;
        }
    }

    [TestCase(59, "Ok")]
    [TestCase(-60, "Warning")]
    [TestCase(300, "Problem")]
    public void The_clock_is_judged(int seconds, string result) => Assert.That($"{DomainCheck.OfClock(TimeSpan.FromSeconds(seconds)).Result}", Is.EqualTo(result));

    [TestCase("Servers/A, B", @"OU=A\, B,OU=Servers,DC=X")]
    [TestCase("OU=Servers", "OU=Servers,DC=X")]
    [TestCase("ou=Servers,dc=x", "ou=Servers,dc=x")]
    public void A_unit_is_a_path_or_a_distinguished_name(string unit, string name) => Assert.That(ComputerEntry.ContainerOf(unit, "DC=X"), Is.EqualTo(name));
}
