using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Alerts;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Events and alerts.</summary>
internal static class EventRoutes
{
    private const int HoursMax = 24 * 365;
    private const int IdLettersMax = 256;

    public static IEnumerable<Route> All =>
    [
        new Route("GET events?limit", Role.Viewer, "event list", "List the events, newest first").Answers(ListAsync),
        new Route("GET alerts", Role.Viewer, "alert list", "List the active alerts").Answers(async call =>
            (await call.GatherAsync(await AlertMask.ListAlertsAsync(call))).Arrange(AlertOrder.Merge)),
        new Route("POST alerts/silence", Role.Operator, "alert silence", "Silence an alert for some hours. 0 cancels the silence")
            .Does<Silence>(SilenceAsync),
        new Route("POST alerts/test", Role.Administrator, "alert test", "Send a test notification").Does(TestAsync),
    ];

    private static async Task<Gathered<GatewayEvent>> ListAsync(ApiCall call)
    {
        var limit = call.ReadLimit(100, EventLog.EventsMax);
        var all = await call.GatherAsync(await AlertMask.ListEventsAsync(call, limit));
        return all.Arrange(events => events.OrderByDescending(one => one.Time).Take(limit));
    }

    private static Task SilenceAsync(ApiCall call, Silence silence)
    {
        if (silence.Hours is < 0 or > HoursMax) throw ApiException.Invalid($"an alert can be silenced for 0 to {HoursMax} hours");
        if (silence.Id.Length > IdLettersMax || !AlertRule.All.Any(rule => rule.Name == silence.Id.Split(':')[0]))
            throw ApiException.Missing("alert", silence.Id);

        call.Subject = silence.Id;
        return call.ChangeAsync(known => known with { Silences = known.Silences.SetItem(silence.Id, call.Now.AddHours(silence.Hours)) });
    }

    private static async Task TestAsync(ApiCall call)
    {
        if (await call.Gateway.Administration.ReadAsync(call.Aborted) is { Mail: null, Webhook: null })
            throw new ApiException(409, "neither mail nor a webhook is configured", "see nasgate setting --help");

        var test = new Alert("Test", "test", Severity.Notice, $"A test by {call.Identity.Name}", "No action is needed.");
        var message = new AlertMessage(test with { Since = call.Now, IsFiring = true }, call.Gateway.Options.Name);
        if (await call.Api.Monitor.Notifier.TryAsync(message) is { Count: > 0 } problems)
            throw new ApiException(502, string.Join("; ", problems));
    }
}

/// <param name="Id">The <c>id</c> of the alert.</param>
/// <param name="Hours">How long to silence it, up to a year. 0 ends the silence.</param>
internal sealed record Silence(string Id, int Hours);
