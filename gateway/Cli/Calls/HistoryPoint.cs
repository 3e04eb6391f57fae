using Gateway.Administration.Operations.History;
using Gateway.FileSystem.History;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>The value of <c>--at</c>: the name of a snapshot, or a time.</summary>
internal static class HistoryPoint
{
    /// <summary>The value as the API takes it. A snapshot takes precedence: it may be named <c>10m</c> or <c>today</c>.</summary>
    /// <exception cref="SettingException">The text is not a time, and cannot be the name of a snapshot.</exception>
    /// <exception cref="OperationException">The text is not a time, and no snapshot has that name.</exception>
    public static async Task<string> ForApiAsync(Invocation run, string text)
    {
        var mayBeName = SnapshotName.MayExist(text);
        try
        {
            var snapshots = mayBeName ? (await run.AskAsync<SnapshotList>($"GET volumes/{run.Volume}/snapshots")).Items : [];
            if (snapshots.Any(one => one.Name.Equals(text, StringComparison.OrdinalIgnoreCase))) return text;
        }
        catch (OperationException error) when (error.Code == ErrorCode.PermissionDenied)
        {
            // A user without a role cannot list the snapshots. What is no time is left to the gateway.
            if (!PointInTimeText.TryParse(text, TimeProvider.System, out _)) return text;
        }

        if (PointInTimeText.TryParse(text, TimeProvider.System, out var second)) return PointInTimeText.Format(second);

        var mistake = PointInTimeText.MistakeIn(text, TimeProvider.System);
        throw mayBeName
            ? new OperationException(ErrorCode.NotFound, $"snapshot '{text}' does not exist, and {mistake}")
            : new SettingException($"--at: {mistake}");
    }
}
