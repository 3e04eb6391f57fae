using Gateway.Cluster.Domain;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users.Domains;
using Gateway.Tests.Administration.Api;

namespace Gateway.Tests.Cluster.Domain;

public sealed class KeyRotationTests : RealmFixture
{
    private DomainKeys Keys => Record.Keys!;

    [Test]
    public async Task Keys_are_due_after_30_days_and_the_old_ones_work_for_a_week()
    {
        var (old, rotation) = (Keys.Current, Rotation(_ => Task.FromResult(5u)));
        Time.Advance(TimeSpan.FromDays(29));
        Assert.That(rotation.IsDue(Keys), Is.False);
        Time.Advance(TimeSpan.FromDays(1));
        Assert.That(rotation.IsDue(Keys));

        await rotation.RotateAsync(default);
        Assert.That((rotation.IsDue(Keys), Keyring.Open(Keys.Current)[0].Version), Is.EqualTo((false, 5)));
        Assert.That(Keys.Retired.Single().Password, Is.Null);
        foreach (var (days, works) in new[] { (6, true), (1, false) })
        {
            Time.Advance(TimeSpan.FromDays(days));
            await rotation.DropOldKeysAsync(default);
            Assert.That((await AdmitsAsync(old), await AdmitsAsync(Keys.Current)), Is.EqualTo((works, true)));
        }
    }

    [Test]
    public async Task An_interrupted_rotation_accepts_both_keys_raises_an_alert_and_continues_with_the_same_password()
    {
        await Assert.ThatAsync(() => Rotation(_ => throw new DomainUnavailableException("lost")).RotateAsync(default), Throws.TypeOf<DomainUnavailableException>());
        var (pending, other) = (Keys.Pending!, Rotation(_ => Task.FromResult(2u)));
        var health = new DomainHealth(Users.Domain, new KeyTest(new Controllers(Time), Keyring), Time);
        Assert.That((await AdmitsAsync(Keys.Current), await AdmitsAsync(pending), other.IsDue(Keys)), Is.EqualTo((true, true, false)));

        Time.Advance(KeyRotation.Abandoned);
        Assert.That((other.IsDue(Keys), health.FindAlerts("a").Single().Rule), Is.EqualTo((true, "KeysNotRotated")));
        await other.RotateAsync(default);
        Assert.That(Keyring.PasswordOf(Keys.Current), Is.EqualTo(Keyring.PasswordOf(pending)));
        Assert.That(health.FindAlerts("a"), Is.Empty);
    }

    [Test]
    public async Task The_domain_is_not_changed_before_all_gateways_have_the_keys()
    {
        await using var presence = await Control.AnnounceAsync("gateways/b", "{}", TimeSpan.FromHours(1), default);
        var changes = 0u;
        var rotation = Rotation(_ => Task.FromResult(++changes));
        var rotating = rotation.RotateAsync(default);
        await ApiFixture.UntilAsync(() => Task.FromResult(Time.Timers > 0));
        Time.Advance(KeyRotation.ConfirmationMax);
        await Assert.ThatAsync(() => rotating, Fails.With(ErrorCode.Conflict, "have not reached b"));
        Assert.That(changes, Is.Zero);

        await rotation.ConfirmAsync("b", default);
        await rotation.RotateAsync(default);
        Assert.That((changes, Keys.KnownBy.Count), Is.EqualTo((1, 0)));
    }

    [Test]
    public async Task A_rotation_does_not_undo_a_leave()
    {
        await Rotation(async domain => (uint)(await Users.Domain.ChangeAsync(_ => domain.WithoutKeys(), default)).Version).RotateAsync(default);

        Assert.That(Users.Domain.AcceptsTickets, Is.False);
    }

    [Test]
    public async Task Retired_keys_are_limited()
    {
        for (var count = 0; count <= Keyring.RetiredMax; count++) await Rotation(_ => Task.FromResult(2u)).RotateAsync(default);

        Assert.That(Keys.Retired, Has.Count.EqualTo(Keyring.RetiredMax));
    }

    [Test]
    public void Keys_have_the_salt_of_a_computer()
    {
        using var context = new Krb5Context();
        var key = Keyring.Open(Keys.Current)[0];

        Assert.That(key.Key.ToArray(), Is.EqualTo(context.DeriveKey(key.Type, Keyring.PasswordOf(Keys.Current), "CORP.TESThostfiles.corp.test")));
    }

    private KeyRotation Rotation(Func<DomainRecord, Task<uint>> apply) => new(Control, Users.Domain, (domain, _) => apply(domain), Time);
}
