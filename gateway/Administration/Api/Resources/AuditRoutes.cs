using Gateway.Administration.Api.Files;
using Gateway.Administration.Api.Transport;
using Gateway.Identity.Users;
using Gateway.Telemetry.Audit;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Resources;

/// <summary>Searches in the audit trails of all gateways.</summary>
internal static class AuditRoutes
{
    private const string Query = "?path&find&did&user&volume&since&before&limit";

    /// <summary>How many records are masked at a time.</summary>
    private const int BatchRecords = 2000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>One search at a time: each keeps a processor busy, and clients need the others.</summary>
    private static readonly SemaphoreSlim Turn = new(1);

    public static IEnumerable<Route> All =>
    [
        new Route("GET audit" + Query, Role.Operator, "audit", "Search the audit trail, newest first").Answers(FindAsync),
        new Route("GET audit.csv" + Query, Role.Operator, "audit", "Search the audit trail, as CSV") { Answer = typeof(Stream) }.Does(
            async call => await Results.Text(AuditCsv.Format((await FindAsync(call)).Items, isPlain: false), "text/csv; charset=utf-8")
                .ExecuteAsync(call.Http)),
    ];

    private static async Task<Gathered<AuditRecord>> FindAsync(ApiCall call)
    {
        if (call["did"].Length > 0 && !AuditRecord.Verbs.Contains(call["did"]))
            throw ApiException.Invalid($"did must be one of {string.Join(", ", AuditRecord.Verbs)}");

        var query = new AuditQuery
        {
            Path = call["path"],
            Find = call["find"],
            Did = call["did"],
            User = call.Gateway.Users.Lookup.Qualify(call["user"]) ?? call["user"],
            Volume = call["volume"],
            Since = call.ReadTime("since", DateTimeOffset.MinValue).UtcDateTime,
            Before = call.ReadTime("before", DateTimeOffset.MaxValue).UtcDateTime,
            Limit = call.ReadLimit(100, AuditQuery.LimitMax),
        };
        var own = await FindVisibleAsync(call, new PathMask(call), query);
        var all = await call.Api.Peers.GatherAsync(call, $"audit{call.Http.Request.QueryString}", own, Patience);
        return all.Arrange(records => records.OrderByDescending(record => record.Time).Take(query.Limit));
    }

    // A record that matches only by a hidden name would reveal that name. So would the place that it takes within the limit.
    private static async Task<List<AuditRecord>> FindVisibleAsync(ApiCall call, PathMask mask, AuditQuery query)
    {
        if (mask.ShowsAll) return await FindOwnAsync(call, query);

        var visible = new List<AuditRecord>();
        for (var batch = query; ;)
        {
            var records = await FindOwnAsync(call, batch);
            foreach (var record in records)
            {
                if (await AuditMask.ApplyAsync(mask, record) is var masked && query.Matches(masked)) visible.Add(masked);
                if (visible.Count == query.Limit) return visible;
            }

            if (records.Count < batch.Limit) return visible;
            batch = query with { Before = records[^1].Time, Limit = BatchRecords };
        }
    }

    private static async Task<List<AuditRecord>> FindOwnAsync(ApiCall call, AuditQuery query)
    {
        await call.Gateway.Audit.FlushAsync();
        await Turn.WaitAsync(call.Aborted);
        try
        {
            return await Task.Factory.StartNew(
                () => call.Gateway.Audit.Store.Find(query, call.Aborted), call.Aborted, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
        }
        finally
        {
            Turn.Release();
        }
    }
}
