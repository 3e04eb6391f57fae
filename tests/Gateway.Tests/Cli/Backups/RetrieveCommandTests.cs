using System.Security.Cryptography;

namespace Gateway.Tests.Cli.Backups;

/// <summary>Restores from a backup in a directory into the site that writes it.</summary>
[Category("Slow")]
public sealed class RetrieveCommandTests : FireFixture
{
    [Test]
    public async Task A_folder_comes_back_in_place_or_beside_and_more_access_needs_consent()
    {
        await using var site = await StartAsync();
        var plan = RandomNumberGenerator.GetHexString(200_000);
        await CallAsync("history on");
        foreach (var user in (string[])["ann", "bob"]) await CallAsync($"user add {user} --password-stdin", "correct horse");
        await CallAsync("share add Team --write ann --read bob");
        await CallAsync("file mkdir /Team/docs");
        await PutAsync("/Team/docs/plan", plan);
        await AddBackupAsync();
        await CallAsync("backup sync");
        var point = (string)(await AskAsync("backup retrieve /Team --dry-run"))["point"]!;
        await PutAsync("/Team/docs/plan", "encrypted");
        await PutAsync("/Team/docs/ransom", "pay");
        await CallAsync("backup sync");

        Assert.That(await CallAsync($"backup retrieve /Team --point {point} --dry-run"), Does.Contain("changed  /Team/docs/plan").And.Contain("removed  /Team/docs/ransom"));
        Assert.That(await FailAsync("backup retrieve /Team/none"), Does.Contain("the backup has no /Team/none"));
        Assert.That(await FailAsync($"backup retrieve /Team/docs --point {point} --to /open"), Does.Contain("The permissions of /Team protected"));
        await CallAsync("quota set directory /Team --hard 100K");
        Assert.That(await FailAsync($"backup retrieve /Team/docs --point {point} --to /Team/old"), Does.Contain("exceeds the quota of /Team"));
        await CallAsync("quota set directory /Team --hard 1G");
        await CallAsync($"backup retrieve /Team/docs --point {point} --to /Team/old");
        Assert.That(await GetAsync("Team/old/plan") + await GetAsync("Team/docs/plan"), Is.EqualTo(plan + "encrypted"));

        await CallAsync("permission remove /Team bob --recursive");
        Assert.That(await FailAsync($"backup retrieve /Team/docs --point {point}"), Does.Contain("nothing was changed").And.Contain("more access to bob"));
        Assert.That(await CallAsync($"backup retrieve /Team/docs --point {point} --yes"), Does.Contain("1 removed").And.Contain("Undo: nasgate restore /Team/docs --at"));
        Assert.That(await GetAsync("Team/docs/plan"), Is.EqualTo(plan));
        Assert.That(await CallAsync("audit --json"), Does.Contain($"from point {point} of backup usb"));
        Assert.That(Directory.GetDirectories(Path.Join(Data, "gateway", "backups", "points")), Is.Empty);
    }

    [Test]
    public async Task A_deleted_volume_comes_back_into_a_new_one()
    {
        await using var site = await StartAsync();
        await CallAsync("volume add other");
        await WriteFilesAsync("other");
        await AddBackupAsync();
        await CallAsync("backup sync");
        Assert.That(await FailAsync("backup retrieve / --from-volume other --to /other"), Does.Contain("still exists"));
        await CallAsync("volume remove other --yes --force");
        await CallAsync("volume add other");
        (await MountAsync("other")).Dispose();
        await CallAsync("backup sync");

        await CallAsync("backup retrieve / --volume other --from-volume other --yes");

        await CompareFilesAsync("other");
    }
}
