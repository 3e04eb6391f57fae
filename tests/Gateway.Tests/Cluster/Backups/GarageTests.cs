using Gateway.Cluster.Backups;
using Gateway.Replication.Backups;

namespace Gateway.Tests.Cluster.Backups;

/// <summary>A server without versions.</summary>
internal sealed class GarageTests() : TargetContract(S3Server.StartGarageAsync, hasLocks: false)
{
    [Test]
    public async Task A_lock_that_is_ignored_fails_the_probe()
    {
        using var target = new S3Target(Place, TimeSpan.FromDays(1), TimeProvider.System);

        await TargetProbe.RunAsync(target, needsLocks: true, default).AssertFailsAsync(Place, BackupFault.Refused, "accepts a lock, and then deletes");

        Assert.That(await target.NamesAsync(), Is.Empty);
    }

    [Test]
    public async Task A_bucket_over_its_quota_is_full()
    {
        await Server.SetQuotaAsync(Place, 1000);

        await Target.PutAsync("a", new byte[10_000], default).AssertFailsAsync(Place, BackupFault.Full, "over its quota");
    }
}
