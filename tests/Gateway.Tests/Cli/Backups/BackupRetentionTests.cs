using System.Globalization;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli.Backups;

/// <summary>Settings that are older than a backup must not make its points expire.</summary>
[Category("Slow")]
public sealed class BackupRetentionTests : FireFixture
{
    [Test]
    public async Task A_backup_that_is_added_again_keeps_its_points_until_set_lowers_the_time()
    {
        await using var site = await StartAsync();
        await AddBackupAsync("--keep 90d --monthly 12");
        await CallAsync("backup sync");
        await CallAsync("backup remove");

        Assert.That(await CallAsync($"backup add {Disk} --keep 1d"), Does.Contain("keeps as much as before"));
        Assert.That(await ReadRetentionAsync(), Is.EqualTo((90, 12)));

        await CallAsync("backup set --keep 7d --yes");
        Assert.That(await ReadRetentionAsync(), Is.EqualTo((7, 12)));
        await CallAsync("backup remove");
        await CallAsync($"backup add {Disk} --keep 7d");
        Assert.That(await ReadRetentionAsync(), Is.EqualTo((7, 12)));
    }

    [Test]
    public async Task A_site_from_an_earlier_time_keeps_what_the_backup_kept_at_the_end()
    {
        string at;
        await using (await StartAsync())
        {
            await AddBackupAsync("--keep 1d");
            var second = ((DateTimeOffset)(await AskAsync("backup sync"))["completeAt"]!).ToUnixTimeSeconds() + 1;
            at = DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
            await Eventually.HoldsAsync(() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > second);
            await CallAsync("backup set --keep 90d --monthly 12");
            await CallAsync("backup sync");
        }

        Burn();
        await ReadAsync("restore", $"--at {at}");
        await using var restored = await StartAsync();
        await CallAsync("backup resume --yes");

        Assert.That(await ReadRetentionAsync(), Is.EqualTo((90, 12)));
        await CallAsync("backup set --monthly 3 --yes");
        Assert.That(await ReadRetentionAsync(), Is.EqualTo((90, 3)));
    }

    // After a sync, because a writer may still raise it.
    private async Task<(long Days, int Months)> ReadRetentionAsync()
    {
        await CallAsync("backup sync");
        var shown = await AskAsync("backup show");
        return ((long)shown["keepSeconds"]! / TimeSpan.SecondsPerDay, (int)shown["monthly"]!);
    }
}
