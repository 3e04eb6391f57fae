using System.Text;
using Gateway.Cluster.Recovery;
using Gateway.Identity.Users;

namespace Gateway.Tests.Identity.Users;

public sealed class SecondFactorsTests
{
    /// <summary>The key of RFC 6238 appendix B, "12345678901234567890".</summary>
    private const string Key = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";

    private ControlDirectory _control = null!;
    private SetClock _clock = null!;
    private UserRecord _ann = null!;

    [SetUp]
    public async Task Enrol()
    {
        (_control, _clock) = (new ControlDirectory(), new SetClock { Now = DateTimeOffset.FromUnixTimeSeconds(59) });
        _ann = await NewGateway().EnrolAsync(await _control.Users().AddAsync(new NewUser("ann", "secret"), default), Key, "287082", default);
        _clock.Now = DateTimeOffset.FromUnixTimeSeconds(1111111109);
    }

    [TearDown]
    public void Close() => _control.Dispose();

    [TestCase(1111111109, "081804")]
    [TestCase(1234567890, "005 924")]
    [TestCase(20000000000, "353130")]
    public async Task The_codes_of_the_RFC_are_accepted(long second, string code)
    {
        _clock.Now = DateTimeOffset.FromUnixTimeSeconds(second);
        Assert.That(await NewGateway().AcceptAsync(_ann, code, default));
    }

    [Test]
    public async Task A_clock_may_be_off_by_one_step([Range(-2, 2)] int steps) => Assert.That(await TryAsync(steps), Is.EqualTo(Math.Abs(steps) < 2));

    [Test]
    public async Task A_code_is_accepted_by_only_one_gateway_and_no_older_one_after_it()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => TryAsync(0))));
        Assert.That(results.Count(isAccepted => isAccepted), Is.EqualTo(1));
        Assert.That((await TryAsync(-1), await TryAsync(1)), Is.EqualTo((false, true)));
    }

    [Test]
    public async Task A_day_allows_few_guesses_and_a_lock_refuses_the_right_code_too()
    {
        var guesses = 0;
        for (var end = _clock.Now.AddDays(1); _clock.Now < end; _clock.Now += TimeSpan.FromMinutes(1))
        {
            try
            {
                while (!await NewGateway().AcceptAsync(_ann, "guess", default)) Assert.That(++guesses, Is.LessThan(40));
            }
            catch (OperationException error) when (error.Code == ErrorCode.TooManyRequests)
            {
                await Assert.ThatAsync(() => TryAsync(0), Throws.InstanceOf<OperationException>());
            }
        }

        _clock.Now += TimeSpan.FromHours(1);
        Assert.That((guesses > SecondFactor.FreeFailures, await TryAsync(0), await TryAsync(5), await TryAsync(1)), Is.EqualTo((true, true, false, true)));
    }

    [Test]
    public async Task The_key_is_stored_sealed_and_outlives_a_new_password()
    {
        await _control.Users().ChangeAsync("ann", new("another"), default);
        var stored = (await _control.Users().FindAsync("ann", default))!;

        Assert.That(Encoding.Latin1.GetString(stored.Factor!.Secret), Does.Not.Contain("12345678"));
        await Assert.ThatAsync(() => TryAsync(0), Throws.TypeOf<UserException>(), "the password that was checked is gone");
        Assert.That(await NewGateway(secret: 2).AcceptAsync(stored, "081804", default), Is.False);
        Assert.That(await NewGateway().AcceptAsync(stored, "081804", default));
    }

    [Test]
    public void The_public_copy_of_the_records_has_no_key() => Assert.That(
        PublicValues.Of(ControlValues.None.With(UserDirectory.Key, UserJson.Write([_ann]))).Find(UserDirectory.Key)!.Json, Does.Contain("ann").And.Not.Contain("factor"));

    private SecondFactors NewGateway(byte secret = 1) => new(
        (user, change, cancellation) => _control.Users().UpdateAsync(user, now => now with { Factor = change(now.Factor) }, cancellation), ControlDirectory.Secret(secret), _clock);

    private Task<bool> TryAsync(int steps) => NewGateway().AcceptAsync(_ann, AuthenticatorApp.CodeOf(Key, _clock.Now.AddSeconds(30 * steps)), default);

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
