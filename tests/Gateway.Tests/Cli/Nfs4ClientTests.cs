using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Gateway.NfsClient;
using Gateway.NfsClient.V4;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;

namespace Gateway.Tests.Cli;

/// <summary>The clients of NFS version 4 in the commands and routes of an administrator. Each test has a host of its own.</summary>
public sealed class Nfs4ClientTests : CommandFixture
{
    private const uint Uid = 1700;

    [OneTimeSetUp]
    public async Task SwitchOnAsync()
    {
        await AskAsync("PUT settings/nfs4", new { on = true });
        await AskAsync("POST users", new { name = "ann", password = Password, uid = Uid });
        await RunAsync("export set /files --client 127.0.0.0/8");
    }

    [Test]
    public async Task A_client_is_listed_with_its_user_requests_opens_and_mount()
    {
        using var client = Start("listed", "127.0.0.2");
        var (first, _) = (Create(client, "first"), Create(client, "second"));

        var listed = await FindAsync("clients", "127.0.0.2");
        Assert.That(((string?)listed["protocol"], (string?)listed["user"], (int?)listed["opens"], (int?)listed["requests"]), Is.EqualTo(("NFS 4", "ann", 2, 5)));
        Assert.That(await RunAsync("clients"), Does.Match(@"ann\W+127\.0\.0\.2\W+NFS 4\W+2\W"));
        Assert.That((await AskAsync("GET status"))["clients"]!["mounts"]!.AsArray().Select(mount => (string?)mount), Does.Contain("127.0.0.2:/files"));

        client.Call(Compound.At(first.Handle).Close(first.Stateid)).EnsureOk();
        Assert.That((int?)(await FindAsync("clients", "127.0.0.2"))["opens"], Is.EqualTo(1));
    }

    [Test]
    public async Task The_status_does_not_name_a_claim_that_is_mounted()
    {
        await AskAsync("PUT claim-machines/worker", new { hostName = "worker", addresses = new[] { "127.0.0.10" } });
        await RunAsync("claim add secret --size 1G");
        using var client = Start("worker", "127.0.0.10");
        client.Call(Compound.At("/.claims/files/secret").GetAttr(Nfs4Attr.Size)).EnsureOk();
        Assert.That((await AskAsync("GET status"))["clients"]!.ToJsonString(), Does.Not.Contain("secret"));
    }

    [Test]
    public async Task An_open_is_listed_found_and_closed()
    {
        using var client = Start("opener", "127.0.0.3");
        var file = Create(client, "offer.odt");

        var open = await FindAsync("opens?find=offer", "127.0.0.3");
        Assert.That(((string?)open["volume"], (string?)open["path"], (bool?)open["writes"]), Is.EqualTo(("files", "/offer.odt", true)));
        Assert.That(await RunAsync("opens --find 127.0.0.3"), Does.Match(@"127\.0\.0\.3\W+writing\W+files\W+/offer\.odt"));
        Assert.That(await StatusAsync($"DELETE opens/{open["id"]}", token: await AddPersonAsync("vera", "viewer")), Is.EqualTo(403));

        await RunAsync($"opens close {open["id"]}");
        Assert.That(await ListAsync("opens?find=offer"), Is.Empty);
        Assert.That(client.Call(Compound.At(file.Handle).Write(new byte[1], file.Stateid)).Status, Is.EqualTo(Nfs4Status.BadStateid));
        Assert.That(await StatusAsync($"DELETE opens/{open["id"]}"), Is.EqualTo(404));
    }

    [Test]
    public async Task A_lock_is_listed_by_its_host_and_released()
    {
        using var client = Start("desk", "127.0.0.4");
        using var other = Start("laptop", "127.0.0.5");
        var file = Create(client, "ledger");
        client.Call(Compound.At(file.Handle).Lock(file.Stateid, range: new Nfs4LockRange(10, 5))).EnsureOk();

        var held = await FindAsync("locks?find=ledger", "desk");
        Assert.That(((string?)held["protocol"], (string?)held["path"], (string?)held["range"], (bool?)held["exclusive"]), Is.EqualTo(("NFS", "/ledger", "10-14", true)));
        Assert.That(await RunAsync("locks --find desk"), Does.Match(@"desk\W+10-14\W+exclusive\W+files\W+/ledger"));
        Assert.That(other.Call(Compound.At(file.Handle).TestLock()).Status, Is.EqualTo(Nfs4Status.Denied));

        await RunAsync($"locks release {held["holder"]}");
        Assert.That(await ListAsync("locks?find=ledger"), Is.Empty);
        other.Call(Compound.At(file.Handle).TestLock()).EnsureOk();
        Assert.That(await StatusAsync($"DELETE locks/{held["holder"]}"), Is.EqualTo(404));
    }

    [Test]
    public async Task The_audit_trail_has_its_changes_with_user_and_address()
    {
        using var client = Start("audited", "127.0.0.6");
        var (root, file) = (Compound.At("/files"), Create(client, "draft"));
        client.Call(Compound.At(file.Handle).Write(new byte[1], file.Stateid).SetAttr(AttributeValues.Mode(0x180)).Close(file.Stateid)).EnsureOk();
        client.Call(root.SaveFh().Rename("draft", "final")).EnsureOk();
        client.Credentials = RpcCredentials.Sys(4711, 4711, [], "audited");
        Assert.That(client.Call(root.Remove("final")).Status, Is.EqualTo(Nfs4Status.Access));

        List<string> records = [];
        await UntilAsync(async () =>
        {
            records = [.. (await ListAsync("audit")).Where(one => (string?)one["from"] == "127.0.0.6").Select(one => $"{one["by"]} {one["user"]} {one["did"]} {one["result"]}")];
            return records.Exists(record => record.Contains("remove"));
        });
        Assert.That(records, Is.EquivalentTo(["NFS ann create ok", "NFS ann write ok", "NFS ann permit ok", "NFS ann rename ok", "NFS 4711 remove denied"]));
        Assert.That(await RunAsync("audit --did rename"), Does.Contain("127.0.0.6").And.Contain("/final"));
    }

    [Test]
    public async Task Its_requests_count_in_the_rates_and_in_top()
    {
        using var client = Start("busy", "127.0.0.7");
        var top = RunAsync("top");
        while (!top.IsCompleted) client.Call(Compound.AtRoot.GetFh()).EnsureOk();

        Assert.That(await top, Does.Match(@"[1-9][\d,]*\W+0\W+NFS 4\W+127\.0\.0\.7"));
        Assert.That((double?)(await AskAsync("GET status"))["rates"]!["requests"], Is.Positive);
        await UntilAsync(async () => (await ListAsync("load")).Exists(sample => (double)sample["requests"]! > 0 && (double)sample["typicalWait"]! > 0));
    }

    [Test]
    public async Task A_second_host_with_the_same_name_raises_an_alert_until_it_has_its_own()
    {
        using var first = Start("twin", "127.0.0.8");
        using var second = Create("twin", "127.0.0.9");
        second.Verifier = 2;
        Assert.That(second.ExchangeId().Status, Is.EqualTo(Nfs4Status.ClientIdInUse));

        await UntilAsync(async () => (await RunAsync("alert list --json")).Contains("ClientNameInUse"));
        var alert = (await AskAsync("GET overview"))["alerts"]!.AsArray().Single(one => (string?)one!["rule"] == "ClientNameInUse")!;
        Assert.That((string?)alert["summary"], Is.EqualTo("NFSv4 client 127.0.0.9 is refused, because 127.0.0.8 has its name 'twin'"));

        using var renamed = Start("sibling", "127.0.0.9");
        await UntilAsync(async () => (await RunAsync("event list --json")).Contains("Resolved: NFSv4 client 127.0.0.9"));
        Assert.That(await RunAsync("alert list --json"), Does.Not.Contain("ClientNameInUse"));
    }

    [Test]
    public async Task Two_hosts_with_one_name_behind_one_address_raise_an_alert()
    {
        foreach (var verifier in (ulong[])[1, 2, 1])
        {
            using var twin = Create("clone", "127.0.0.10");
            twin.Verifier = verifier;
            twin.Start();
        }

        await UntilAsync(async () => (await RunAsync("alert list --json")).Contains("Several NFSv4 clients at 127.0.0.10 have the name"));
    }

    [Test]
    public async Task The_mount_commands_are_plain_but_for_an_export_below_another()
    {
        await RunAsync("file mkdir /inner");
        await RunAsync("export add /files/deep/inner --directory inner --client 127.0.0.1");
        var port = Options.NfsPort;
        foreach (var command in new[] { "volume mounts files", "status" })
        {
            Assert.That(
                await RunAsync(command),
                Does.Contain($"mount -t nfs -o port={port} 127.0.0.1:/files /mnt").And.Contain($"mountport={port},nolock 127.0.0.1:/files/deep/inner /mnt"));
        }

        await RunAsync("export remove /files/deep/inner");
        Assert.That(await RunAsync("volume list"), Does.Contain($"with port={port}").And.Not.Contain("mountport"));
        Assert.That(await RunAsync("check", code: null), Does.Not.Contain("locks stay local"));
    }

    private static CompoundReply Create(Nfs4Client client, string name) => client.Call(Compound.At("/files").OpenNew(name).GetFh()).EnsureOk();

    private Nfs4Client Start(string host, string address) => Create(host, address).Start();

    private Nfs4Client Create(string host, string address) => new(
        () =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse(address), 0));
            socket.Connect(IPAddress.Loopback, Options.NfsPort);
            return new RpcConnection(socket, RpcCredentials.Sys(Uid, 100, [], host), Patience);
        },
        $"Linux NFSv4.2 {host}");

    private async Task<List<JsonNode>> ListAsync(string target) => [.. (await AskAsync($"GET {target}"))["items"]!.AsArray().OfType<JsonNode>()];

    private async Task<JsonNode> FindAsync(string target, string from) => (await ListAsync(target)).Single(one => (string?)one["from"] == from);
}
