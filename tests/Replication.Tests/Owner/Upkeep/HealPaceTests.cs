using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Upkeep;

public sealed class HealPaceTests
{
    private const long BytesPerSecond = 1 << 20;

    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(30);

    private readonly ManualTime _time = new();
    private long _served = 7;

    [Test]
    public async Task Without_clients_it_does_not_rest()
    {
        var pace = Pace();
        var began = await pace.BeginAsync(1, default);
        _time.Advance(Work);
        Assert.That(pace.RestAsync(began, default).AsTask().IsCompletedSuccessfully);
    }

    [Test]
    public async Task While_clients_are_served_it_rests_twice_as_long_as_it_worked()
    {
        var pace = Pace();
        for (var round = 0; round < 3; round++)
        {
            var began = await pace.BeginAsync(1, default);
            _served++;
            _time.Advance(Work);
            var rest = pace.RestAsync(began, default).AsTask();
            _time.Advance(Work * 2 - TimeSpan.FromMilliseconds(1));
            Assert.That(rest.IsCompleted, Is.False);
            _time.Advance(TimeSpan.FromMilliseconds(1));
            await rest;
        }

        var last = await pace.BeginAsync(1, default);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(pace.RestAsync(last, default).AsTask().IsCompletedSuccessfully, "Nobody was served for a second.");
    }

    [Test]
    public async Task Work_that_was_held_up_does_not_rest_for_long()
    {
        var pace = Pace();
        var began = await pace.BeginAsync(1, default);
        _served++;
        _time.Advance(TimeSpan.FromMinutes(5));
        var rest = pace.RestAsync(began, default).AsTask();
        _time.Advance(TimeSpan.FromMilliseconds(500));
        await rest;
    }

    [Test]
    public async Task The_rate_holds_only_with_clients_or_if_it_was_set([Values] bool isSet)
    {
        var pace = Pace();
        Assert.That(pace.BeginAsync(BytesPerSecond * 60, default).AsTask().IsCompletedSuccessfully);
        if (isSet) pace.SetRate(BytesPerSecond);
        else _served++;

        var second = pace.BeginAsync(BytesPerSecond, default).AsTask();
        _time.Advance(TimeSpan.FromSeconds(0.9));
        Assert.That(second.IsCompleted, Is.False);
        _time.Advance(TimeSpan.FromSeconds(0.2));
        await second;
    }

    [Test]
    public async Task In_a_hurry_there_is_neither_rate_nor_rest()
    {
        var pace = Pace();
        using (pace.BeginHurry())
        {
            var began = await pace.BeginAsync(BytesPerSecond * 60, default);
            _served++;
            _time.Advance(Work);
            Assert.That(pace.RestAsync(began, default).AsTask().IsCompletedSuccessfully);
        }

        Assert.That(pace.BeginAsync(BytesPerSecond, default).AsTask().IsCompleted, Is.False);
    }

    private HealPace Pace() => new(BytesPerSecond, () => _served, _time);
}
