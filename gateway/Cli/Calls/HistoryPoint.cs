using Gateway.FileSystem.History;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>The value of <c>--at</c>: the name of a snapshot, or a time.</summary>
internal static class HistoryPoint
{
    /// <summary>The value as the API takes it. A snapshot wins over a time, because it may be called <c>10m</c> or <c>today</c>.</summary>
    /// <exception cref="SettingException">The text is not a time, and cannot be the name of a snapshot.</exception>
    /// <exception cref="StartException">The text is not a time, and there is no snapshot of that name.</exception>
    public static async Task<string> ForApiAsync(Invocation run, string text)
    {
        var mayBeName = SnapshotName.Check(text) is null;
        if (mayBeName)
        {
            var snapshots = await run.AskAsync<SnapshotList>($"GET volumes/{run.Volume}/snapshots");
            if (snapshots.Items.Any(one => one.Name.Equals(text, StringComparison.OrdinalIgnoreCase))) return text;
        }

        if (PointInTimeText.TryParse(text, TimeProvider.System, out var second)) return PointInTimeText.Format(second);

        var mistake = PointInTimeText.MistakeIn(text, TimeProvider.System);
        throw mayBeName ? new StartException($"there is no snapshot '{text}', and {mistake}") : new SettingException($"--at: {mistake}");
    }
}
