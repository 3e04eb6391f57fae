using Gateway.Identity.Users;

namespace Gateway.Tests.Identity.Users;

public sealed class UserGroupsTests
{
    [Test]
    public void Enabled_users_are_in_their_primary_and_their_further_groups()
    {
        var groups = Of(Ann, Ann with { Name = "ben", Uid = 1001, Disabled = true });
        Assert.That(groups.Of(1000).ToArray(), Is.EqualTo(new uint[] { 100, 200, 300 }));
        Assert.That(groups.Of(1001).ToArray(), Is.Empty, "disabled");
        Assert.That(groups.Of(1002).ToArray(), Is.Empty, "unknown");
    }

    [Test]
    public void User_0_has_none() => Assert.That(Of(Ann with { Uid = 0 }).Of(0).ToArray(), Is.Empty);

    [Test]
    public void Two_users_of_one_number_have_the_groups_of_both_only() =>
        Assert.That(Of(Ann, Ann with { Name = "ben", Gid = 200, Groups = [300, 400] }).Of(1000).ToArray(), Is.EqualTo(new uint[] { 200, 300 }));

    [Test]
    public async Task They_are_the_same_object_until_the_users_change()
    {
        using var control = new ControlDirectory();
        var users = control.Users();
        await users.AddAsync(new NewUser("ann", "p") { Uid = 1000, Groups = [200] }, default);
        var known = new KnownGroups(users.Known);
        var groups = known.Newest;
        Assert.That(known.Newest, Is.SameAs(groups));
        await users.ChangeAsync("ann", new(Disabled: true), default);
        Assert.That(known.Newest.Of(1000).ToArray(), Is.Empty);

        var other = new KnownGroups(control.Users().Known);
        await users.ChangeAsync("ann", new(Disabled: false), default);
        Assert.That(other.Newest.Of(1000).ToArray(), Is.Empty, "it has not looked yet");
        await other.LearnAsync(default);
        Assert.That(other.Newest.Of(1000).ToArray(), Is.EqualTo(new uint[] { 100, 200 }));
    }

    private static UserRecord Ann => new() { Name = "ann", Uid = 1000, Gid = 100, Groups = [200, 300], Secret = [] };

    private static UserGroups Of(params UserRecord[] users) => new(users.ToDictionary(user => user.Name));
}
