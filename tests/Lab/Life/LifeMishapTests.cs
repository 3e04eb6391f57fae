namespace Gateway.Lab.Life;

/// <summary>The steps with which commit efcd82e4 stopped, lost files or served wrong bytes. With that program, each test fails.</summary>
[TestFixture, Category("Life")]
public sealed class LifeMishapTests
{
    [Test]
    public Task The_port_of_the_owner_drops_large_frames() => LifeFixture.FollowAsync("drop-large-frames");

    [Test]
    public Task A_running_image_is_cloned() => LifeFixture.FollowAsync("clone-under-writer interrupt-clone");

    [Test]
    public Task A_user_floods_the_history() => LifeFixture.FollowAsync("flood-history");

    [Test]
    public Task A_site_goes_back_to_an_earlier_point() => LifeFixture.FollowAsync("go-back");
}
