using System.Text;
using Gateway.Replication.Backups;
using static Gateway.Replication.Tests.Backups.SampleBackup;

namespace Gateway.Replication.Tests.Backups;

public sealed class BackupTests
{
    [Test]
    public async Task An_empty_location_has_no_backup()
    {
        Assert.That(await Backup.TryOpenAsync(new MemoryTarget(), BackedUpVolume.Key, default), Is.Null);
        Assert.That((await FailureOf(Backup.OpenAsync(new MemoryTarget(), BackedUpVolume.Key, default))).Fault, Is.EqualTo(BackupFault.NotFound));
    }

    [Test]
    public async Task Another_key_is_not_taken_for_damage()
    {
        var error = await FailureOf(Backup.OpenAsync((await CopyAsync()).Target, RecoveryKey.Create(), default));
        Assert.That((error.Fault, error.Message), Is.EqualTo((BackupFault.WrongKey, "the backup in memory has another recovery key")));
    }

    [TestCase("""{"format":2,"id":"11111111-2222-4333-8444-555555555555","keyCheck":""}""", BackupFault.TooNew)]
    [TestCase("""{"format":2,"keys":[]}""", BackupFault.TooNew)]
    [TestCase("""{"format":0,"id":"11111111-2222-4333-8444-555555555555","keyCheck":""}""", BackupFault.Damaged)]
    [TestCase("""{"format":1,"id":"11111111-2222-4333-8444-555555555555","keyCheck":null}""", BackupFault.Damaged)]
    [TestCase("null", BackupFault.Damaged)]
    [TestCase("", BackupFault.Damaged)]
    public async Task A_newer_marker_is_told_from_a_damaged_one(string marker, BackupFault fault)
    {
        var target = new MemoryTarget { Objects = { [BackupMarker.Name] = Encoding.UTF8.GetBytes(marker) } };
        Assert.That((await FailureOf(Backup.OpenAsync(target, BackedUpVolume.Key, default))).Fault, Is.EqualTo(fault));
    }

    [TestCase("missing")]
    [TestCase("cut")]
    [TestCase("altered")]
    public async Task A_backup_outlasts_its_marker_and_loses_only_its_id(string damage)
    {
        var sample = await CopyAsync();
        var marker = sample.Target.Objects[BackupMarker.Name];
        if (damage == "missing") sample.Target.Remove(BackupMarker.Name);
        else if (damage == "cut") sample.Target.Objects[BackupMarker.Name] = marker[..20];
        else sample.Target.Flip(BackupMarker.Name, marker.AsSpan().IndexOf("1111"u8));
        Assert.That((await sample.RestoreAsync())!.Read, Has.Count.EqualTo(18));
        Assert.That((await Backup.OpenAsync(sample.Target, BackedUpVolume.Key, default)).Id, Is.EqualTo(Guid.Empty));
        await FailureOf(Backup.OpenAsync(sample.Target, RecoveryKey.Create(), default));
    }

    [Test]
    public async Task Each_volume_is_listed_once_whatever_else_is_there()
    {
        var (target, other) = ((await CopyAsync()).Target, new Guid("f0000000-0000-4000-8000-000000000000"));
        string[] names = [".DS_Store", "photos/a", $"{BackedUpVolume.Id}/~lock", $"{BackedUpVolume.Id}/é", $"{BackedUpVolume.Id} copy/a", $"{other}/points/a", $"{Guid.Empty}", "zzz"];
        foreach (var name in names.Append($"{other}/a".ToUpperInvariant())) target.Objects[name] = [];
        var backup = await Backup.OpenAsync(target, BackedUpVolume.Key, default);
        Assert.That((await backup.ListVolumesAsync(default)).Select(volume => volume.Volume), Is.EqualTo(new[] { BackedUpVolume.Id, other }));
        Assert.That(await backup.FindNextTurnAsync(default), Is.EqualTo(2));
        Assert.That((await backup.Of(BackedUpVolume.Id).FindHighestEpochAsync(default), await backup.Of(other).FindHighestEpochAsync(default)), Is.EqualTo((1ul, 0ul)));
    }

    [Test]
    public async Task No_turn_follows_the_last()
    {
        var sample = await CopyAsync();
        await sample.Backup.ClaimAsync(new WriterId(uint.MaxValue, 0, 0, 0), default);
        var backup = await Backup.OpenAsync(sample.Target, BackedUpVolume.Key, default);
        Assert.That((await FailureOf(backup.FindNextTurnAsync(default))).Message, Does.Contain("forged"));
    }

    [Test]
    public async Task The_target_has_no_name_content_or_key_in_clear()
    {
        var sample = await CopyAsync();
        var stored = sample.Target.Objects.SelectMany(one => Encoding.UTF8.GetBytes(one.Key).Concat(one.Value)).ToArray();
        var key = Convert.FromHexString(BackedUpVolume.Key.Reveal().Replace("-", ""))[..RecoveryKey.Bytes];
        string[] texts = ["holiday", BackedUpVolume.Name, "position", Convert.ToBase64String(BackedUpVolume.Secret)[..16], Convert.ToBase64String(key)[..16]];
        byte[][] secrets = [key, BackedUpVolume.Secret, .. texts.Select(Encoding.UTF8.GetBytes), .. sample.Files.Values.Select(file => file.Content[100..116])];
        Assert.That(secrets.Select(secret => stored.AsSpan().IndexOf(secret)), Is.All.EqualTo(-1));
        Assert.That($"{sample.Points[0]}", Does.Not.Contain("Secret"));
    }
}
