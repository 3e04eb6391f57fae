using Gateway.Administration.Api.Files;
using Gateway.Cluster.Alerts;

namespace Gateway.Administration.Api.Resources;

/// <summary>The alerts and events of this gateway, with a <see cref="PathMask"/> applied to their texts.</summary>
internal static class AlertMask
{
    public static async Task<List<Alert>> ListAlertsAsync(ApiCall call)
    {
        var (mask, alerts) = (new PathMask(call), new List<Alert>());
        foreach (var alert in call.Api.Monitor.Alerts.Shown)
        {
            var (volume, path) = (alert.About?.Volume, alert.About?.Path);
            alerts.Add(alert with
            {
                Summary = await mask.ApplyInAsync(alert.Summary, volume, path),
                Advice = await mask.ApplyInAsync(alert.Advice, volume, path),
            });
        }

        return alerts;
    }

    public static async Task<List<GatewayEvent>> ListEventsAsync(ApiCall call, int limit)
    {
        var (mask, events) = (new PathMask(call), new List<GatewayEvent>());
        foreach (var (time, gateway, severity, text, about) in call.Api.Monitor.Events.Events.Take(limit))
            events.Add(new GatewayEvent(time, gateway, severity, await mask.ApplyInAsync(text, about?.Volume, about?.Path)));
        return events;
    }
}
