using Gateway.Identity.Users;

namespace Gateway.Tests.Identity.Users;

public sealed class AdministratorTests
{
    private const string Long = "12345678";

    [Test]
    public async Task There_is_no_way_to_the_role_with_a_short_password()
    {
        using var control = new ControlDirectory();
        var (users, says) = (control.Users(), "8 characters");
        await RefusesAsync(users.AddAsync(new NewUser("ann", Long[1..]) { Role = Role.Administrator }, default).AsTask(), says);
        await users.AddAsync(new NewUser("ann", "1"), default);
        await RefusesAsync(control.Users().ChangeAsync("ann", new(Role: Role.Administrator), default).AsTask(), says);
        await users.ChangeAsync("ann", new(Long, Role.Administrator), default);
        await RefusesAsync(users.ChangeAsync("ann", new("1"), default).AsTask(), says);
        Assert.That(users.HasPassword(await users.FindAsync("ann", default), Long));
    }

    [Test]
    public async Task The_last_one_who_can_log_on_stays()
    {
        using var control = new ControlDirectory();
        var (users, says) = (control.Users(), "ann is the last administrator");
        await users.AddAsync(new NewUser("ann", Long) { Role = Role.Administrator }, default);
        await users.AddAsync(new NewUser("bob", Long) { Role = Role.Administrator }, default);
        await users.ChangeAsync("bob", new(Disabled: true), default);

        await RefusesAsync(users.ChangeAsync("ann", new(Role: Role.Operator), default).AsTask(), says);
        await RefusesAsync(users.ChangeAsync("ann", new(Disabled: true), default).AsTask(), says);
        await RefusesAsync(users.RemoveAsync("ann", default).AsTask(), says);
        await users.ChangeAsync("bob", new(Disabled: false), default);
        await users.RemoveAsync("ann", default);
    }

    private static Task RefusesAsync(Task change, string says) =>
        Assert.ThatAsync(() => change, Throws.TypeOf<UserException>().With.Message.Contains(says));
}
