using System.Text.Json;

namespace Gateway.Lab.Life.Steps;

/// <summary>The volume is spread and coded, and its snapshots and history are kept and given up.</summary>
internal sealed class VolumeSteps(ClusterLife life)
{
    private const int SnapshotsMax = 3;

    /// <summary>More than nine times the free space of a small witness.</summary>
    private const int ArchiveMebibytes = 1400;

    /// <summary>By the manual, the space of a shorter history is free after about ten seconds.</summary>
    private static readonly TimeSpan Freeing = TimeSpan.FromSeconds(15);

    private int _snapshots;
    private bool _hasArchive;
    private bool _hasCodedDirectory;

    public IEnumerable<LifeStep> All =>
    [
        new("spread", () => CanSpread && life.Protection != "3", SpreadAsync),
        new("code", () => CanSpread && life.Protection != "2+1", CodeAsync),
        new("code-directory", () => CanSpread && !_hasCodedDirectory, CodeDirectoryAsync),
        new("five-voters", () => life.Protection == "3" && Administrator.Members.Count == 5, TryFiveVotersAsync),
        new("snapshot", () => life.Office.Ledger.Snapshots.Count < SnapshotsMax, TakeSnapshotAsync) { SuitsOlderVersion = true },
        new("expire-snapshot", () => life.Office.Ledger.Snapshots.Count > 0, ExpireSnapshotAsync) { SuitsOlderVersion = true },
        new("shorten-history", ShortenHistoryAsync) { SuitsOlderVersion = true },
        new("exclude-history", ExcludeAsync),
        new("archive", () => !_hasArchive, ArchiveAsync),
        new("overwrite-images", () => life.Office.WriteImagesAsync()) { SuitsOlderVersion = true },
    ];

    private Administrator Administrator => life.Administrator;

    private bool CanSpread => Administrator.Members.TrueForAll(machine => !machine.IsWitness);

    private static long CodedBytes(JsonElement layout) => layout.GetProperty("codedBytes").GetInt64();

    private async Task SpreadAsync()
    {
        await Administrator.RunAsync("volume", "set", "files", "--protect", "3", "--yes");
        life.Protection = _hasCodedDirectory ? "mixed" : "3";
        if (!_hasCodedDirectory) await Administrator.AwaitLayoutAsync("no content is coded", layout => CodedBytes(layout) == 0);
    }

    private async Task CodeAsync()
    {
        await Administrator.RunAsync("volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        life.Protection = "2+1";

        // A tray becomes cold only after writes to it have stopped.
        await life.Office.WhileIdleAsync(() => Administrator.AwaitLayoutAsync("content is coded", layout => CodedBytes(layout) > 0));
    }

    private async Task CodeDirectoryAsync()
    {
        // Scripts are also run with commit 8dbc575, whose wait does not end while clients write.
        string[] wait = life.IsScripted ? [] : ["--wait"];
        await Administrator.RunAsync(["volume", "set", "files", "--directory", "smb", "--protect", "2+1", "--cold-after", "1s", "--yes", .. wait]);
        (life.Protection, _hasCodedDirectory) = ("mixed", true);
    }

    private async Task TryFiveVotersAsync()
    {
        await Administrator.RunAsync("volume", "set", "files", "--voters", "5");
        await life.TryToleranceAsync(() => Administrator.AwaitToleranceAsync(least: 2));
        await Administrator.SettleAsync();
        await Administrator.RunAsync("volume", "set", "files", "--voters", "3", "--wait");
    }

    private Task ArchiveAsync()
    {
        _hasArchive = true;
        return life.Office.StoreAsync("archive", life.IsScripted ? ArchiveMebibytes : life.Random.Next(50, 250));
    }

    private Task TakeSnapshotAsync() => life.Office.WhileIdleAsync(async () =>
    {
        var name = $"s{++_snapshots}";
        await Administrator.RunAsync("snapshot", "add", name);
        life.Office.Ledger.AddSnapshot(name);
    });

    private async Task ExpireSnapshotAsync()
    {
        var name = life.OneOf(life.Office.Ledger.Snapshots);
        life.Office.Ledger.RemoveSnapshot(name);
        await Administrator.RunAsync("snapshot", "remove", name);
    }

    // The second time, it ends the exclusion.
    private Task ExcludeAsync() => life.Office.WhileIdleAsync(async () =>
    {
        var writer = life.Office.Writers.FirstOrDefault(one => one.Excluded is not null) ?? life.OneOf(life.Office.Writers);
        await Administrator.RunAsync("history", writer.Excluded is null ? "exclude" : "include", writer.Directory);
        writer.Excluded = writer.Excluded is null ? [] : null;
    });

    private async Task ShortenHistoryAsync()
    {
        var begun = TimeProvider.System.GetUtcNow();
        life.Office.Ledger.ForgetHistory();
        await life.Office.WorkAsync(TimeSpan.FromSeconds(5));
        await Administrator.RunAsync("history", "on", "--keep", "1s");
        await Administrator.AwaitAsync("the history is short", ["history"], volumes =>
            volumes[0].TryGetProperty("history", out var history) && history.GetProperty("since").GetDateTimeOffset() > begun);
        await life.Office.WorkAsync(Freeing);
        await Administrator.RunAsync("history", "on", "--keep", "7d");
    }
}
