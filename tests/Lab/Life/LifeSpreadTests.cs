namespace Gateway.Lab.Life;

/// <summary>Steps on spread and coded volumes that few seeds draw together.</summary>
[TestFixture, Category("Life")]
public sealed class LifeSpreadTests
{
    [Test]
    public Task A_machine_that_every_copy_needs_is_full() => LifeFixture.FollowAsync("spread fill-disk");

    [Test]
    public Task An_added_disk_of_a_coded_directory_is_lost() => LifeFixture.FollowAsync("code-directory add-disk lose-added-disk");
}
