namespace Gateway.Lab.Guides;

/// <summary>Runs the commands of the pages on recovery as they are printed.</summary>
[TestFixture, Category("Lab")]
public sealed class RecoveryGuideTests : OperateFixture
{
    [Test]
    public async Task A_cluster_loses_its_etcd_and_then_all_machines_but_one()
    {
        var page = Page("recovery");
        foreach (var machine in "abc") await TypeAsync(machine, "systemctl stop nasgate; rm -r /var/lib/nasgate/machine/etcd");
        await TypeAsync('a', "systemctl start nasgate");

        // The loop is the unit's Restart=on-failure.
        foreach (var machine in "bc") await TypeAsync(machine, "systemctl start nasgate; { flock /run/nasgate.lock true; systemctl start nasgate; } &> /dev/null &");
        foreach (var machine in "abc") await RepeatAsync(machine, "ss -Htln | grep :744");
        await TypeAsync('a', page.Take("--from c,d,e", "c,d,e", "a,b,c"), "files");
        await SettleAsync('b');

        PowerOff('a');
        PowerOff('c');
        await TypeAsync('b', page.Take("--from b"), "files");
        await RepeatAsync('b', "nasgate file get /file");

        await TypeAsync('b', "systemctl stop nasgate; rm -r /var/lib/nasgate/gateway/control; mkdir /mnt/spare");
        await TypeAsync('b', Page("extract").Take("extract") + "grep kept /mnt/spare/files/file");
        Assert.That(await TypeAsync('b', page.Take("--dry-run") + page.Take("nasgate recover\n"), "files"), Does.Contain("No acknowledged write is lost"));
        await TypeAsync('b', "systemctl start nasgate");

        // These are for a machine that has never joined, and for data from before machines could.
        page.LeaveOut("--from node1", "--disk", "export set");
        await RequireWholeAsync('b');
    }
}
