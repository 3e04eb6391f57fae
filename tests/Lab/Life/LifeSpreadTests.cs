namespace Gateway.Lab.Life;

/// <summary>Steps that few seeds draw together with a layout: spread, coded, or with a witness.</summary>
[TestFixture, Category("Life")]
public sealed class LifeSpreadTests
{
    [Test]
    public Task A_machine_that_every_copy_needs_is_full() => LifeFixture.FollowAsync("spread fill-disk");

    [Test]
    public Task A_data_machine_beside_a_witness_is_full() => LifeFixture.FollowAsync("fill-disk", new Birth(HasWitness: true));

    [Test]
    public Task Images_are_cleaned_under_a_snapshot_and_coded() => LifeFixture.FollowAsync("overwrite-images snapshot code");

    [Test]
    public Task An_added_disk_of_a_coded_directory_is_lost() => LifeFixture.FollowAsync("code-directory add-disk lose-added-disk");
}
