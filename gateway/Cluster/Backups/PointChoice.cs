using Gateway.Replication.Backups;
using Gateway.Settings;

namespace Gateway.Cluster.Backups;

/// <summary>Which state of which volumes a reader of a backup wants.</summary>
/// <param name="At">Null for the latest.</param>
/// <param name="Volume">A name, or the beginning of an id; null for all.</param>
internal sealed record PointChoice(DateTimeOffset? At = null, string? Volume = null, bool MayBePartial = false)
{
    /// <summary>The volume that was written last comes first. A deleted one may have the name of a later one.</summary>
    /// <exception cref="BackupException">The backup cannot be read, or has no such volume.</exception>
    public async Task<List<PointSearch>> ListAsync(Backup backup, CancellationToken cancellation)
    {
        var all = new List<PointSearch>();
        foreach (var volume in await backup.ListVolumesAsync(cancellation))
        {
            if (await PointSearch.OpenAsync(volume, At, cancellation) is { } search) all.Add(search);
        }

        if (all.Count == 0) throw new BackupException(BackupFault.NotFound, $"the backup in {backup.Target.Location} has no point yet");
        var named = all.FindAll(search => Volume is null || search.Head.Volume == Volume);
        if (named.Count == 0) named = all.FindAll(search => Recovery.RecoveryRequest.IsIdOf(search.Backup.Volume, Volume!));
        var names = string.Join(", ", all.Select(search => search.Head.Volume).Distinct().Order(StringComparer.Ordinal));
        return named.Count > 0
            ? [.. named.OrderByDescending(search => (search.Head.Chain.Last.Writer.Turn, search.Head.Time))]
            : throw new BackupException(BackupFault.NotFound, $"the backup has no volume '{Volume}', only {names}");
    }

    /// <summary>The error for a volume that has no such point.</summary>
    public BackupException Explain(PointSearch search)
    {
        var first = search.Chains.Select(chain => chain.WholeFrom).FirstOrDefault(from => from is not null);
        var advice = first is { } from ? $"the first is from {PointInTimeText.Format(from.ToUnixTimeSeconds() + 1)}"
            : MayBePartial || search.Head.Content.MissingBaseBytes > 0 ? "not even its names were sent"
            : "--partial gives what was sent";
        var time = At is { } at ? $" up to {PointInTimeText.Format(at.ToUnixTimeSeconds())}" : "";
        return new BackupException(BackupFault.NotFound, $"volume {search.Head.Volume} has no whole point{time}: {advice}");
    }

    /// <summary>What a user must know about a point before relying on it.</summary>
    public static IEnumerable<string> WarnOf(PointSearch search, BackupPoint point)
    {
        foreach (var warning in search.Warnings) yield return warning;
        if (!point.Content.IsWhole())
            yield return $"Volume {point.Volume} lacks {point.Content.MissingBytes} bytes of content, which were not sent yet.";
        if (point.Content.LostBytes > 0)
            yield return $"Volume {point.Volume} lacks {point.Content.LostBytes} bytes of content, which it had lost before the backup.";
    }
}
