using Gateway.Replication;
using Gateway.Replication.Backups;
using Gateway.Settings;

namespace Gateway.Cluster.Backups;

/// <summary>Which state of which volumes a reader of a backup wants.</summary>
/// <param name="At">Null for the latest.</param>
/// <param name="Volume">A name, or the beginning of an id; null for all.</param>
internal sealed record PointChoice(DateTimeOffset? At = null, string? Volume = null, bool MayBePartial = false)
{
    /// <summary>A point that the user has named. The other volumes are taken as of its time, which is <see cref="At"/>.</summary>
    public (Guid Volume, ObjectId Id)? Named { get; private init; }

    /// <summary>Users, tokens, exports and shares are those of the chosen state, also if access was taken away later.</summary>
    public bool KeepsOldAccess { get; init; }

    public TimeProvider Time { get; init; } = BootTimeProvider.Instance;

    /// <summary>The id of a point as a user has typed it.</summary>
    /// <exception cref="SettingException">It has another form.</exception>
    public static string ReadId(string text) => text.Trim() is { Length: ObjectId.ShortLength } id && id.All(char.IsAsciiHexDigit)
        ? id.ToLowerInvariant()
        : throw new SettingException($"--point takes the {ObjectId.ShortLength} hex digits that backup points --all prints");

    /// <summary>Chooses the point with an id that <c>backup points</c> has printed.</summary>
    /// <exception cref="BackupException">The backup cannot be read, or has no such point.</exception>
    public async Task<PointChoice> NameAsync(Backup backup, string shortId, CancellationToken cancellation)
    {
        foreach (var volume in await backup.ListVolumesAsync(cancellation))
        {
            if (await volume.FindPointAsync(shortId, cancellation) is { } id)
                return this with { At = await FindTimeAsync(volume, id, cancellation), Named = (volume.Volume, id) };
        }

        throw new BackupException(BackupFault.NotFound, $"the backup has no point {shortId}: see nasgate backup points --all");
    }

    /// <summary>The volume that was written last comes first. A deleted one may have the name of a later one.</summary>
    /// <exception cref="BackupException">The backup cannot be read, or has no such volume.</exception>
    public async Task<List<PointSearch>> ListAsync(Backup backup, CancellationToken cancellation)
    {
        var all = new List<PointSearch>();
        foreach (var volume in await backup.ListVolumesAsync(cancellation))
        {
            if (await PointSearch.OpenAsync(volume, RequestFor(volume), cancellation) is { } search) all.Add(search);
        }

        if (all.Count == 0) throw new BackupException(BackupFault.NotFound, $"the backup in {backup.Target.Location} has no point yet");
        var named = all.FindAll(search => Volume is null || search.Head.Volume == Volume);
        if (named.Count == 0) named = all.FindAll(search => Recovery.RecoveryRequest.IsIdOf(search.Backup.Volume, Volume!));
        var names = string.Join(", ", all.Select(search => search.Head.Volume).Distinct().Order(StringComparer.Ordinal));
        return named.Count > 0
            ? [.. named.OrderByDescending(search => (IsNamed(search), search.Head.Chain.Last.Writer.Turn, search.Head.Time))]
            : throw new BackupException(BackupFault.NotFound, $"the backup has no volume '{Volume}', only {names}");
    }

    /// <summary>The point of the first volume that is old enough to have one.</summary>
    /// <param name="volumes">Of one name, in the order of <see cref="ListAsync"/>.</param>
    /// <exception cref="BackupException">The backup cannot be read, or has no such point.</exception>
    public async Task<(PointSearch Search, FoundPoint Point)> FindAsync(List<PointSearch> volumes, CancellationToken cancellation)
    {
        foreach (var search in volumes)
        {
            if (await search.FindAsync(MayBePartial, cancellation) is { } point) return (search, point);
            if (!IsTooEarlyFor(search)) break;
        }

        throw Explain(volumes[0]);
    }

    /// <summary>The volume's first point is later than the time, which is no error while there are other volumes.</summary>
    public bool IsTooEarlyFor(PointSearch search) => !IsNamed(search) && search.Chains[0].Began > At;

    /// <summary>The error for a volume that has no such point.</summary>
    public BackupException Explain(PointSearch search)
    {
        var lack = MayBePartial || search.Head.Content.MissingBaseBytes > 0
            ? "not even its names were sent"
            : "--partial gives what was sent";
        if (IsNamed(search))
            return new BackupException(BackupFault.NotFound, $"point {search.Head.Chain.Last.ToShortString()} is not whole: {lack}");

        var first = search.Chains.Select(chain => chain.WholeFrom).FirstOrDefault(from => from is not null);
        var advice = first is { } from ? $"the first is from {PointInTimeText.Format(from.ToUnixTimeSeconds() + 1)}" : lack;
        var time = At is { } at ? $" up to {PointInTimeText.Format(at.ToUnixTimeSeconds())}" : "";
        return new BackupException(BackupFault.NotFound, $"volume {search.Head.Volume} has no whole point{time}: {advice}");
    }

    /// <summary>What a user must know about a point before relying on it.</summary>
    public static IEnumerable<string> WarnOf(PointSearch search, BackupPoint point)
    {
        foreach (var warning in search.Warnings) yield return warning;
        if (search.HasMetWrongClock)
        {
            yield return $"Some points of volume {point.Volume} were written with a wrong clock, so their times are estimates. "
                + $"Point {point.Chain.Last.ToShortString()} is used; backup points --all lists the others.";
        }

        if (!point.Content.IsWhole())
            yield return $"Volume {point.Volume} lacks {point.Content.MissingBytes} bytes of content, which were not sent yet.";
        if (point.Content.LostBytes > 0)
            yield return $"Volume {point.Volume} lacks {point.Content.LostBytes} bytes of content, which it had lost before the backup.";
    }

    private bool IsNamed(PointSearch search) => Named?.Volume == search.Backup.Volume;

    private PointRequest? RequestFor(VolumeBackup volume) => At is { } at
        ? new PointRequest(at, Time.GetUtcNow()) { Id = Named?.Volume == volume.Volume ? Named?.Id : null }
        : null;

    // It is the time that the list has shown, because the point's own may be from a wrong clock.
    private async Task<DateTimeOffset> FindTimeAsync(VolumeBackup volume, ObjectId id, CancellationToken cancellation)
    {
        var now = Time.GetUtcNow();
        var stated = (await PointSearch.OpenAsync(volume, new PointRequest(now, now) { Id = id }, cancellation))!.Head.Time;
        try
        {
            return await (await PointSearch.OpenAsync(volume, null, cancellation))!.FindTimeAsync(id, now, cancellation) ?? stated;
        }
        catch (BackupException error) when (error.Fault == BackupFault.TooNew)
        {
            // Later points may be forged, and must not stop the reader of an earlier one.
            return stated;
        }
    }
}
