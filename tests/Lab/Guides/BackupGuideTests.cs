namespace Gateway.Lab.Guides;

/// <summary>Runs the commands of the pages on backup and on the day after a fire as they are printed, with a directory as the location.</summary>
[TestFixture, Category("Lab")]
public sealed class BackupGuideTests : OperateFixture
{
    private const string Bucket = "s3://example-bucket/office --endpoint https://s3.example.com --credentials /etc/nasgate/s3";

    [Test]
    public async Task A_backup_is_made_and_a_new_cluster_is_built_from_it()
    {
        using var outside = new LabDirectory();
        var (backup, disaster) = (Page("backup"), Page("disaster"));
        string[] here = [Bucket, outside["usb"], "/mnt/usb/nasgate", outside["usb"], "/etc/nasgate/recovery-key", outside["key"]];
        await TypeAsync('a', "nasgate address add 10.0.0.50; nasgate file mkdir /projects; echo one | nasgate file put /projects/plan.txt", "yes");
        await TypeAsync('a', backup.Take("backup add s3", here) + $"nasgate backup key > {outside["key"]}");
        await TypeAsync('b', backup.Take("backup sync") + backup.Take("backup set") + backup.Take("backup verify"), "yes");
        await TypeAsync('b', "nasgate backup remove; " + backup.Take("backup add /mnt", here) + "nasgate backup sync");
        await TypeAsync('b', Page("retrieve").Take("backup retrieve") + "nasgate file mkdir /camera; " + backup.Take("backup exclude"));
        await TypeAsync('c', backup.Take("backup extract", [.. here, "/srv/plans", "/mnt/plans"]) + "grep -r one /mnt/plans");

        foreach (var machine in "abc") PowerOff(machine);
        await InstallAsync('d');
        Assert.That(await TypeAsync('d', disaster.Take("backup points", here)), Does.Match(@"files: [0-9a-f]{12}  \S+ .* sent"));

        // So little content is copied back before a command could change its source. BucketBackupTests has that case.
        disaster.LeaveOut("backup source");
        await TypeAsync('d', disaster.Take("backup restore", [.. here, "sudo install -d -m 700 -o nasgate", "mkdir -p"]));
        await RepeatAsync('d', "nasgate file get /projects/plan.txt | grep one");
        await TypeAsync('d', disaster.Take("network on") + disaster.Take("backup resume"), "yes");
        var client = await AddGuestAsync();
        await client.RepeatAsync("mount --mkdir 10.0.0.50:/files /mnt/files; grep kept /mnt/files/file");

        foreach (var machine in "ef") await JoinAsync(machine, inviter: 'd');
        await SettleAsync('d');
        await RepeatAsync('d', disaster.Take("heal"));
        await RequireWholeAsync('e');
    }
}
