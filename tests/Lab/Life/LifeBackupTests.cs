namespace Gateway.Lab.Life;

/// <summary>The backup through the events that replace the most, and a cluster that lives on after its restore.</summary>
[TestFixture, Category("Life")]
public sealed class LifeBackupTests
{
    [Test]
    public Task A_restored_cluster_lives_on() =>
        LifeFixture.FollowAsync("close-folders overwrite-images snapshot recover code-directory fire code set-clock check-backup");
}
