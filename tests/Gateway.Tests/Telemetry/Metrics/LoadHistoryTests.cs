using System.Diagnostics.Metrics;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.DependencyInjection;

namespace Gateway.Tests.Telemetry.Metrics;

public sealed class LoadHistoryTests
{
    [Test]
    public void Seconds_are_bounded_and_minutes_are_their_means()
    {
        using var services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        using var metrics = new GatewayMetrics(services.GetRequiredService<IMeterFactory>());
        var history = new LoadHistory();
        for (var second = 1; second <= 720; second++)
        {
            metrics.RpcSent(second % 2 * 100);
            for (var i = 0; i < 50; i++) metrics.Waits.Add(TimeSpan.FromMilliseconds(i == 0 ? 300 : 2));
            history.Sample(second, metrics);
        }

        Assert.That(history.List(false, 0), Has.Count.EqualTo(600));
        Assert.That(history.List(true, 600).Single().ReadBytes, Is.EqualTo(50));
        Assert.That(history.List(false, 719).Single().TypicalWait, Is.EqualTo(2).Within(10).Percent);
        Assert.That(history.List(false, 719).Single().SlowWait, Is.EqualTo(300).Within(10).Percent);
        history.Sample(721, null);
        Assert.That(history.List(false, 720).Single().ReadBytes, Is.Zero);
    }
}
