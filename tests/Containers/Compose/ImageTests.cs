using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using Gateway.Lab;

namespace Gateway.Containers.Compose;

/// <summary>Containers of the images one by one, without a network.</summary>
[TestFixture]
public sealed class ImageTests
{
    [Test]
    public async Task TheProgramRunsWithoutRootOnAReadOnlyRoot()
    {
        Assert.That(await RunAsync(Confined().WithEntrypoint("id", "-u")), Is.EqualTo("1654\n"));
        Assert.That(await RunAsync(Confined().WithCommand("serve", "--help")), Does.Contain("--control"));
    }

    /// <summary>The container has no network, so the server that had its locks before the reboot never answers.</summary>
    [Test]
    public async Task TheStatusMonitorAnswersWhileItsRebootIsUnreported()
    {
        const string Script = """
            mkdir -p /var/lib/nfs/sm
            echo "0100007f 000186b5 00000003 00000010 00000000000000000000000000000000 192.0.2.1 client" >/var/lib/nfs/sm/192.0.2.1
            nasgate-statd >&2 &
            timeout 60 sh -c 'until rpcinfo -T udp 127.0.0.1 100024 1 >&2; do sleep 0.2; done' && ls /var/lib/nfs/sm.bak
            """;
        var asRoot = new ContainerBuilder(Images.Program).WithCreateParameterModifier(container => container.User = "0");
        Assert.That(await RunAsync(asRoot.WithEntrypoint("sh", "-c", Script)), Is.EqualTo("192.0.2.1\n"));
    }

    /// <summary>The rules of <c>container/alerts.yml</c>, also on metrics that nobody reports.</summary>
    [Test]
    public async Task AlertsRing()
    {
        var output = await RunAsync(new ContainerBuilder(Images.Base)
            .WithBindMount(LabRun.Repository, "/source", AccessMode.ReadOnly)
            .WithCommand("promtool", "test", "rules", "/source/tests/Containers/Compose/alerts.yml"));
        Assert.That(output, Does.Contain("SUCCESS"));
    }

    private static ContainerBuilder Confined() => new ContainerBuilder(Images.Program).WithCreateParameterModifier(container =>
    {
        container.HostConfig!.ReadonlyRootfs = true;
        container.HostConfig!.CapDrop = ["ALL"];
    });

    private static async Task<string> RunAsync(ContainerBuilder builder)
    {
        await using var container = builder.WithCreateParameterModifier(container => container.HostConfig!.NetworkMode = "none").Build();
        await container.StartAsync();
        var code = await container.GetExitCodeAsync();
        var (output, errors) = await container.GetLogsAsync(timestampsEnabled: false);
        Assert.That(code, Is.Zero, output + errors);
        return output;
    }
}
