namespace Gateway.Cluster.Alerts;

/// <summary>Tracks how long each alert has been active. One thread updates, any may read.</summary>
/// <param name="note">Receives an event when an alert is first shown, and when it is resolved.</param>
/// <param name="notify">Called when an alert starts firing and when it is resolved, unless it is silenced.</param>
internal sealed class AlertBook(Action<Severity, string, NamedPath?> note, Action<Alert> notify)
{
    /// <summary>Transient states, such as those while a volume is created, are not shown.</summary>
    public static readonly TimeSpan ShownAfter = TimeSpan.FromSeconds(3);

    private Dictionary<string, Entry> _entries = [];
    private volatile Alert[] _shown = [];

    public IReadOnlyList<Alert> Shown => _shown;

    public void Update(IEnumerable<Alert> found, IReadOnlyDictionary<string, DateTimeOffset> silences, DateTimeOffset now)
    {
        var entries = found.DistinctBy(alert => alert.Id).ToDictionary(
            alert => alert.Id,
            alert => Advance(alert with { SilencedUntil = silences.TryGetValue(alert.Id, out var end) && end > now ? end : null }, now));
        foreach (var (_, ended) in _entries.Where(entry => !entries.ContainsKey(entry.Key)))
        {
            if (ended.IsShown) note(Severity.Notice, $"Resolved: {ended.Alert.Summary}", ended.Alert.About);
            if (ended.IsNotified) notify(ended.Alert with { IsFiring = false });
        }

        _entries = entries;
        _shown = [.. entries.Values.Where(entry => entry.IsShown).Select(entry => entry.Alert)];
    }

    private Entry Advance(Alert alert, DateTimeOffset now)
    {
        var known = _entries.GetValueOrDefault(alert.Id) ?? new Entry(alert with { Since = now }, false, false);
        var age = now - known.Alert.Since;
        alert = alert with { Since = known.Alert.Since, IsFiring = age >= AlertRule.Of(alert).For };
        var next = new Entry(
            alert, alert.IsFiring || age >= ShownAfter, known.IsNotified || alert is { IsFiring: true, SilencedUntil: null });
        if (next.IsShown && !known.IsShown) note(alert.Severity, alert.Summary, alert.About);
        if (next.IsNotified && !known.IsNotified) notify(alert);
        return next;
    }

    private sealed record Entry(Alert Alert, bool IsShown, bool IsNotified);
}
