using Gateway.Cli.Printing;
using Gateway.Replication.Backups;
using Gateway.Settings;

namespace Gateway.Cli.Backups;

/// <summary>The output of <c>backup points</c>. Scripts rely on the names of its JSON.</summary>
internal sealed class PointList(IEnumerable<PointSearch> volumes, DateTimeOffset now, bool isJson)
{
    private readonly List<PointSearch> _volumes = [.. volumes.OrderBy(search => search.Head.Volume, StringComparer.Ordinal)];

    private IEnumerable<string> Warnings => _volumes.SelectMany(search => search.Warnings).Select(line => $"Warning: {line}");

    public async Task PrintRangesAsync(CancellationToken stop)
    {
        var spans = new List<PointSpan>();
        foreach (var search in _volumes)
        {
            spans.AddRange((await search.ListRangesAsync(now, stop)).Select(
                range => new PointSpan(search.Head.Volume, search.Backup.Volume, range.From, range.To, range.IsWhole)));
        }

        Output.Write(isJson, spans, Warnings.Concat(spans.Select(Describe)));
    }

    /// <param name="since">Null for all.</param>
    public async Task PrintPointsAsync(DateTimeOffset? since, CancellationToken stop)
    {
        var points = new List<PointLine>();
        foreach (var search in _volumes)
        {
            points.AddRange((await search.ListAsync(since, now, stop)).Select(point => new PointLine(
                search.Head.Volume, search.Backup.Volume, point.Id.ToShortString(), point.Time, point.SentBytes, point.Content.IsWhole(),
                point.HasWrongClock ? point.StatedTime : null)));
        }

        Output.Write(isJson, points, Warnings.Concat(points.Select(Describe).DefaultIfEmpty("There is no point in this time.")));
    }

    private static string Lack(bool isWhole) => isWhole ? "" : ", only with --partial";

    private static string Describe(PointSpan span) =>
        $"{span.Volume}: {PointInTimeText.FormatPoint(span.From)} to {PointInTimeText.FormatPoint(span.To)}{Lack(span.IsWhole)}";

    private static string Describe(PointLine point) =>
        $"{point.Volume}: {point.Point}  {PointInTimeText.FormatPoint(point.Time)}  {StatusTables.Size(point.SentBytes),9} sent"
        + Lack(point.IsWhole) + (point.WrongClock is { } stated ? $", its clock said {BackupText.Time(stated)}" : "");

    /// <summary>Times between which a volume has a point for each minute with changes.</summary>
    private sealed record PointSpan(string Volume, Guid VolumeId, DateTimeOffset From, DateTimeOffset To, bool IsWhole);

    /// <param name="Point">As <c>--point</c> takes it.</param>
    /// <param name="WrongClock">Null unless <paramref name="Time"/> is an estimate. Then it is the time that the point states.</param>
    private sealed record PointLine(
        string Volume, Guid VolumeId, string Point, DateTimeOffset Time, long SentBytes, bool IsWhole, DateTimeOffset? WrongClock);
}
