using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Epochs;

namespace Gateway.Replication.Tests.Owner.Epochs;

public sealed class ClientActivityTests
{
    private const long Second = 1_000_000_000;

    [Test]
    public void Probes_are_no_activity_however_long_they_continue()
    {
        var volume = new ClientActivity(new GatewayActivity());
        for (var second = 1; second < 10; second++)
        {
            Count(volume, 3);
            Assert.That(volume.EndsActivePeriod(second * Second), Is.False);
        }
    }

    [Test]
    public void Clients_of_one_volume_count_once_for_all_volumes_of_the_gateway()
    {
        var gateway = new GatewayActivity();
        var (used, other) = (new ClientActivity(gateway), new ClientActivity(gateway));
        Count(used, 50);
        Assert.That((used.EndsActivePeriod(Second), other.EndsActivePeriod(Second + 1)), Is.EqualTo((true, true)));
        Assert.That((used.EndsActivePeriod(3 * Second), other.EndsActivePeriod(3 * Second)), Is.EqualTo((false, false)));
    }

    private static void Count(ClientActivity activity, int uses)
    {
        for (var use = 0; use < uses; use++) activity.Count();
    }
}
