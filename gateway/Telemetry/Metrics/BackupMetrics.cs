using System.Diagnostics.Metrics;

namespace Gateway.Telemetry.Metrics;

/// <summary>Reports each backup of each volume that this gateway serves.</summary>
internal sealed class BackupMetrics : IDisposable
{
    public const string MeterName = "Nasgate.Backups";

    private readonly Meter _meter = new(MeterName);
    private readonly ScrapeReading<BackupReading> _backups;

    public BackupMetrics(Func<IEnumerable<BackupReading>> backups, TimeProvider time)
    {
        _backups = new ScrapeReading<BackupReading>(backups, time);
        Timestamp("nasgate.backup.complete.timestamp", "Time of the last complete state", static one => one.CompleteAt);
        Timestamp("nasgate.backup.checked.timestamp", "Time at which the last check began", static one => one.CheckedAt);
        Gauge("nasgate.backup.unsent", "Content that waits to be sent", static one => one.UnsentBytes, "By");
        Gauge("nasgate.backup.lost", "Content that cannot be sent, because the volume has lost it", static one => one.LostBytes, "By");
        Gauge("nasgate.backup.damaged", "Missing or damaged objects that the last check found", static one => one.DamagedObjects);
        Gauge("nasgate.backup.late", "1 if the complete state is older than the backup allows", static one => one.IsLate ? 1 : 0);
        Gauge("nasgate.backup.failing", "1 if the last attempt to send or to check has failed", static one => one.IsFailing ? 1 : 0);
    }

    public void Dispose() => _meter.Dispose();

    // 0 for never, because a rule over an absent series would not fire.
    private void Timestamp(string name, string description, Func<BackupReading, DateTimeOffset?> read) =>
        Gauge(name, description, one => read(one)?.ToUnixTimeSeconds() ?? 0, "s");

    private void Gauge(string name, string description, Func<BackupReading, long> read, string? unit = null) =>
        _meter.CreateObservableGauge(
            name,
            () => _backups.Read().Select(one => new Measurement<long>(read(one), new("backup", one.Backup), new("volume", one.Volume))),
            unit, description);
}

/// <summary>The state of one volume in one backup.</summary>
internal sealed record BackupReading(string Backup, string Volume)
{
    public DateTimeOffset? CompleteAt { get; init; }

    public DateTimeOffset? CheckedAt { get; init; }

    public long UnsentBytes { get; init; }

    public long LostBytes { get; init; }

    public int DamagedObjects { get; init; }

    public bool IsLate { get; init; }

    public bool IsFailing { get; init; }
}
