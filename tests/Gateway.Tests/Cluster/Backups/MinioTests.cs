using Amazon.S3;
using Amazon.S3.Model;
using Gateway.Cluster.Backups;
using Gateway.Replication.Backups;

namespace Gateway.Tests.Cluster.Backups;

/// <summary>A bucket that could have versions, and has no object lock.</summary>
internal sealed class MinioTests() : TargetContract(S3Server.StartMinioAsync, hasLocks: false)
{
    [Test]
    public async Task A_bucket_without_object_lock_fails_the_probe()
    {
        await TargetProbe.RunAsync(Target, needsLocks: true, default).AssertFailsAsync(Place, BackupFault.Refused, "has no object lock");

        Assert.That(await Target.NamesAsync(), Is.Empty);
    }

    [Test]
    public async Task A_bucket_that_once_had_versioning_is_read_by_first_versions()
    {
        await Target.WriteAsync("before", "first");
        await SetVersioningAsync(VersionStatus.Enabled);
        await Target.WriteAsync("before", "forged");
        await Target.WriteAsync("during", "first");
        await SetVersioningAsync(VersionStatus.Suspended);
        await Target.WriteAsync("during", "forged");
        using var target = new S3Target(Place, null, TimeProvider.System);

        Assert.That(new[] { await target.ReadAsync("before"), await target.ReadAsync("during") }, Is.All.EqualTo("first"));
        await target.RemoveAsync("before", "during");
        Assert.That(await target.NamesAsync(), Is.Empty);
    }

    private Task SetVersioningAsync(VersionStatus status) => S3Server.SendAsync(Place, client => client.PutBucketVersioningAsync(
        new PutBucketVersioningRequest { BucketName = Place.Bucket, VersioningConfig = new S3BucketVersioningConfig { Status = status } }));
}
