using System.Net;
using System.Text;
using Gateway.Nfs.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Nfs.Locks;

/// <summary>The limits on results that wait to be sent. Each test begins with all calls taken, as by clients that do not answer.</summary>
public sealed class GrantCallbacksTests : LockFixture
{
    private GrantCallbacks _callbacks = null!;

    private IEnumerable<string> Received => One.Results.Select(result => result.Cookie);

    [SetUp]
    public async Task TakeAllCallsAsync()
    {
        _callbacks = new GrantCallbacks(new GrantTimings(), TimeProvider.System, NullLogger<GrantCallbacks>.Instance) { PortmapPort = PortmapPort };
        await One.StartLockManagerAsync();
        for (var call = 0; call < GrantCallbacks.CallsMax; call++) await _callbacks.Calls.WaitAsync();
    }

    [TearDown]
    public async Task StopCallbacksAsync() => await _callbacks.DisposeAsync();

    [Test]
    public async Task Messages_to_one_client_are_dropped_beyond_the_limit()
    {
        // One more fits if the client's loop has taken the first already.
        for (var message = 0; message < GrantCallbacks.MessagesMax; message++) Send(One.Address, "kept");
        Send(One.Address, "either");
        Send(One.Address, "dropped");
        _callbacks.Calls.Release(GrantCallbacks.CallsMax);
        await Eventually.HoldsAsync(() => Received.Count(cookie => cookie == "kept") == GrantCallbacks.MessagesMax);

        Send(One.Address, "last");
        await Eventually.HoldsAsync(() => Received.Contains("last"));
        Assert.That(Received.Count(cookie => cookie is "either" or "dropped"), Is.AtMost(1));
    }

    [Test]
    public async Task Messages_to_further_clients_are_dropped_at_the_limit()
    {
        await Two.StartLockManagerAsync();
        for (var client = 1; client < GrantCallbacks.ClientsMax; client++) Send(new IPAddress([127, 1, (byte)(client / 256), (byte)(client % 256)]), "");
        Send(Two.Address, "kept");
        Send(One.Address, "dropped");
        Send(Two.Address, "kept");
        _callbacks.Calls.Release(GrantCallbacks.CallsMax);
        await Eventually.HoldsAsync(() => Two.Results.Count == 2);

        Send(One.Address, "last");
        await Eventually.HoldsAsync(() => Received.Contains("last"));
        Assert.That(Received, Does.Not.Contain("dropped"));
    }

    private void Send(IPAddress client, string cookie) => _callbacks.Send(
        client, IPAddress.Loopback, Nlm4Procedure.LockResult, writer => new Nlm4Result { Cookie = Encoding.ASCII.GetBytes(cookie), Status = Nlm4Status.Granted }.Write(writer));
}
