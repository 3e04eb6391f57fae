using Gateway.Nfs.Exports;
using Gateway.Protocol.Mount;

namespace Gateway.Tests.Nfs;

/// <summary>The handles of new mounts while a gateway of format 2 may take over.</summary>
public sealed class OlderGatewayMountTests : NfsFixture
{
    private const int BoundBit = 0x80;

    [Test]
    public async Task The_only_export_of_a_volume_has_handles_that_the_older_gateway_accepts()
    {
        ClusterFormat = 2;
        Assert.That(await IsBoundAsync("/files"), Is.False);

        ClusterFormat = FormatNeed.Newest;
        Assert.That(await IsBoundAsync("/files"), Is.True);
    }

    [Test]
    public async Task An_export_with_a_rule_of_its_own_keeps_it()
    {
        ClusterFormat = 2;
        Table.Replace([ExportOptions.Default("files"), ExportOptions.Default("files") with { Path = "/other" }]);

        Assert.That(await IsBoundAsync("/other"), Is.True);
    }

    private async Task<bool> IsBoundAsync(string path)
    {
        var (status, root) = await Client.MountAsync(path);
        Assert.That(status, Is.EqualTo(MountStatus.Ok));
        return (root.Span[0] & BoundBit) != 0;
    }
}
