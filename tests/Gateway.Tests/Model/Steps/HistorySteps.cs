using Gateway.FileSystem.History;
using Gateway.Tests.Model.Checks;
using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Steps;

/// <summary>The administrator's snapshots and restores.</summary>
internal sealed class HistorySteps(World world, TreeCheck check, ExportSteps exports)
{
    private const string Snapshots = ApiSession.Volume + "/snapshots";

    /// <summary>The length of a second while a call is known to wait for the next one.</summary>
    private static readonly TimeSpan ShortSecond = TimeSpan.FromMilliseconds(30);

    private int _snapshots;
    private long _restoredAt;

    private Random Random => world.Random;

    public void TakeSnapshot()
    {
        var (name, first) = ($"s{++_snapshots}", world.Clock.Second);
        world.Report.Step($"snapshot {name}");
        Change($"PUT {Snapshots}/{name}");

        var listed = world.Gateway.Api.Ask($"GET {Snapshots}")["items"]!.AsArray().Single(one => (string)one!["name"]! == name)!;
        var made = ((DateTimeOffset)listed["made"]!).ToUnixTimeSeconds();
        if (made < first || made > world.Clock.Second)
            world.Report.Add(Violation.Clock, $"the time of {name} is {made - first} s from that of the clock");

        // The time of a snapshot means that snapshot, as Windows knows it by nothing else.
        world.Past.RemoveAll(past => past.Second == made && !past.IsUndo);
        world.Past.Add(new HistoryTree(name, null, world.Present));
    }

    public void DeleteSnapshot()
    {
        if (Random.Pick(world.Past.Where(past => past.IsSnapshot)) is { } snapshot) Delete(snapshot);
    }

    public void Delete(HistoryTree snapshot)
    {
        world.Report.Step($"delete the snapshot {snapshot.Name}");
        Change($"DELETE {Snapshots}/{snapshot.Name}");
        world.Past.Remove(snapshot);
    }

    public void Restore()
    {
        if (Random.Pick(world.Past, past => past.IsSnapshot, percent: 50) is not { } past) return;
        var (present, then) = (world.Present, past.Tree);
        var paths = then.Paths.Where(path => path.Length == 0 || present.Find(path.Parent()) is { IsDirectory: true });
        var path = Random.Pick(paths, path => then.Within(path).Any(name => then[name] != present.Find(name)))!;
        if (Restore(past, path) is { } undo && present.Find(path) is not null && Random.Chance(40)) Restore(undo, path);
    }

    public void RestoreCopy()
    {
        if (Random.Pick(world.Past) is not { } past || Random.Pick(past.Tree.Paths.Skip(1)) is not { } path) return;
        if (Random.Pick(["/a", "/b", "/x"]) is { } to && world.Present.Find(to) is null) Restore(past, path, to);
    }

    /// <summary>Snapshots wait until the second of the last restore is over. Otherwise several may share a second.</summary>
    private void Change(string operation) =>
        world.Clock.TickDuring(world.Clock.Second == _restoredAt ? ShortSecond : Patience.Max, () => world.Gateway.Api.Ask(operation));

    /// <summary>Returns the way back; null if nothing was restored.</summary>
    private HistoryTree? Restore(HistoryTree past, string path, string? to = null)
    {
        var (present, what) = (world.Present, $"restore {path.Shown()} at {past.Name}{(to is null ? "" : " to " + to)}");
        world.Report.Step(what);
        var undo = 0L;
        var refused = RefusedException.Catch(() => world.Clock.TickDuring(ShortSecond, () =>
        {
            var answer = world.Gateway.Api.Ask($"POST {ApiSession.Volume}/restore", new { path = path.Shown(), at = past.Name, to });
            undo = ((DateTimeOffset)answer["undo"]!).ToUnixTimeSeconds();
        }));
        if (refused is not null)
        {
            if (past.IsSnapshot || !world.MayForgetTimes) world.Report.Add(Violation.RestoreRefused, $"{what}: {refused.Message}");
            check.Run(present);
            return null;
        }

        _restoredAt = undo;
        var expected = to is null ? RestoreRules.Restored(present, past.Tree, path) : RestoreRules.Copied(present, past.Tree, path, to);
        exports.Keep(expected, () => check.Run(expected, Violation.RestoreContent, Violation.RestoreIdentity));
        if (RestoreRules.FindWrongLink(world.Present, past.Tree, path, to ?? path) is { } names)
            world.Report.Add(Violation.RestoreIdentity, $"{names} are not linked as they were");
        if (to is not null) return null;

        world.Past.Add(new HistoryTree(TimeName.Format(undo), undo, present) { IsUndo = true });
        world.Report.Note($"undo at {TimeName.Format(undo)}");
        return world.Past[^1];
    }
}
