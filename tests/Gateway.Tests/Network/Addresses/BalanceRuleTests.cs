using Gateway.Network.Addresses;
using Gateway.Replication.Tests.Store;

namespace Gateway.Tests.Network.Addresses;

public sealed class BalanceRuleTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);

    // Gateways 0, 1, … are separated by |. A volume is a letter and its MiB/s; capital letters cannot move.
    [TestCase("a40 b40|", "a 0>1")]
    [TestCase("F100 a60|b20|", "a 0>2", Description = "to the gateway with the least load")]
    [TestCase("a10 b45 C45|", "b 0>1", Description = "the greatest relief")]
    [TestCase("a20 b20|c100 d100|", "c 1>2", Description = "the busiest gateway first")]
    [TestCase("a100|", null, Description = "the load would only change its place")]
    [TestCase("A40 B40|", null)]
    [TestCase("a2 b2|", null, Description = "nearly idle")]
    [TestCase("F100 a20|", null, Description = "less than a quarter")]
    [TestCase("a50 b50|c30", null, Description = "the other gateway would be nearly as busy")]
    public void A_volume_moves_if_that_relieves_its_gateway_enough(string loads, string? expected) =>
        Assert.That(Choose(View(loads)), Is.EqualTo(expected));

    [TestCase(59, false)]
    [TestCase(60, true)]
    [TestCase(-5, false, Description = "the clock of another gateway is ahead")]
    [TestCase(-100_000, true, Description = "a wrong clock")]
    public void There_is_at_most_one_move_an_hour(int minutesAgo, bool moves) =>
        Assert.That(Choose(View("a40 b40|") with { LastMove = Now.AddMinutes(-minutesAgo) }) is not null, Is.EqualTo(moves));

    [Test]
    public void Nothing_moves_to_a_gateway_that_is_in_maintenance_or_does_not_accept_the_volume()
    {
        var view = View("a40 b40||c5");
        Assert.That(Choose(view with { Closed = ["1"] }), Is.EqualTo("a 0>2"));
        Assert.That(Choose(view with { Closed = ["1", "2"] }), Is.Null);
        Assert.That(Choose(view with { Gateways = [.. view.Gateways.Select(one => one with { Accepts = ["b"] })] }), Is.EqualTo("b 0>1"));
    }

    [Test]
    public void Nothing_moves_until_every_volume_has_been_measured_where_it_is()
    {
        var view = View("a40 b40|c0");
        Assert.That(Choose(view), Is.Not.Null);
        Assert.That(Choose(view with { Owners = new Dictionary<string, string?>(view.Owners) { ["c"] = "0" } }), Is.Null);
        Assert.That(Choose(view with { Owners = new Dictionary<string, string?>(view.Owners) { ["d"] = null } }), Is.Null);
        Assert.That(Choose(view with { Gateways = [view.Gateways[0], view.Gateways[1] with { Volumes = [new("c", null, true)] }] }), Is.Null);
    }

    [Test]
    public void Loads_that_vary_by_a_tenth_move_no_volume_back_and_moves_come_to_an_end()
    {
        var random = new Random(38);
        for (var round = 0; round < 200; round++)
        {
            var volumes = "abcdef".ToDictionary(name => $"{name}", _ => (Load: random.Next(200), At: random.Next(3)));
            string Loads() => string.Join('|', Enumerable.Range(0, 3).Select(gateway => string.Join(' ', volumes
                .Where(volume => volume.Value.At == gateway).Select(volume => $"{volume.Key}{volume.Value.Load * random.Next(90, 111) / 100}"))));

            var (moves, last) = (0, default(BalanceMove));
            for (var hour = 0; hour < 50; hour++)
            {
                if (BalanceRule.Choose(View(Loads())) is not { } move) continue;
                Assert.That(last, Is.Not.EqualTo(new BalanceMove(move.Volume, move.To, move.From)));
                (volumes[move.Volume], last, moves) = ((volumes[move.Volume].Load, move.To[0] - '0'), move, moves + 1);
            }

            Assert.That(moves, Is.LessThanOrEqualTo(volumes.Count));
        }
    }

    [Test]
    public void The_load_is_the_median_of_three_periods()
    {
        var time = new ManualTime();
        var meter = new LoadMeter(1, time);
        long? After(long bytes, ulong entries)
        {
            time.Advance(TimeSpan.FromSeconds(10));
            meter.Sample(bytes, entries);
            return meter.BytesPerSecond;
        }

        Assert.That(
            new[] { After(500, 7), After(600, 7), After(90_600, 7), After(90_800, 7), After(90_800, 17), After(90_800, 27) },
            Is.EqualTo(new long?[] { null, null, null, 20, 9000, 32 << 10 }));
    }

    private static string? Choose(BalanceView view) => BalanceRule.Choose(view) is { } move ? $"{move.Volume} {move.From}>{move.To}" : null;

    private static BalanceView View(string loads)
    {
        var owned = loads.Split('|').Select(gateway => gateway.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(volume => new VolumeLoad(volume[..1], long.Parse(volume[1..], null) << 20, char.IsLower(volume[0]))).ToList()).ToList();
        var owners = owned.SelectMany((volumes, at) => volumes.Select(volume => (volume.Volume, (string?)$"{at}"))).ToDictionary();
        return new BalanceView
        {
            Now = Now,
            Gateways = [.. owned.Select((volumes, at) => new GatewayLoad($"{at}", volumes, [.. owners.Keys.Where(name => owners[name] != $"{at}")]))],
            Owners = owners,
        };
    }
}
