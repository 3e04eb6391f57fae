using Gateway.Kubernetes.Csi;

namespace Gateway.Tests.Cli;

public sealed class ClaimCommandsTests : CommandFixture
{
    [Test]
    public async Task Claims_and_their_snapshots()
    {
        Assert.That(await RunAsync("claim add one --size 1G --archive"), Does.Contain("/.claims/files/one"));
        await RunAsync("claim set one --size 2G --max-files 50");
        await RunAsync("claim set one --size 1G", code: 1);
        Assert.That(await RunAsync("claim show one"), Does.Contain("1 of 50"));
        await RunAsync("claim snapshot add monday one");
        Assert.That(await RunAsync("claim remove one"), Does.EndWith("/claims/one.archived"));
        await RunAsync("claim add two --size 2G --from-snapshot monday");
        Assert.That(await RunAsync("claim list"), Does.Contain("two").And.Contain("ready"));
        Assert.That(await RunAsync("claim snapshot list"), Does.Contain("monday"));
        await RunAsync("claim snapshot remove monday");
        await RunAsync("claim snapshot show monday", code: 1);
    }

    [Test]
    public async Task Machines_and_credentials()
    {
        await RunAsync("claim machine set node-1 10.0.0.1 fd00::1");
        Assert.That(await RunAsync("claim machine list"), Does.Contain("10.0.0.1, fd00::1"));
        await RunAsync("claim machine show node-1");
        await RunAsync("claim machine remove node-1");

        var file = Path.Combine(Options.Process.DataDirectory, "csi.json");
        await RunAsync($"csi credentials {file}", name => name == "NASGATE_SECRET_FILE" ? Options.Process.SecretFile : null);
        Assert.That((await AskAsync("GET claim-machines", null, DriverCredentials.Read(file).Token)).AsArray(), Is.Empty);
        await RunAsync("csi invalidate");
    }
}
