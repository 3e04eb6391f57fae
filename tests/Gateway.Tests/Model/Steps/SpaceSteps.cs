using Gateway.Tests.Model.Clients;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Steps;

/// <summary>Fills the disk. After a release all room comes back to writers, except that of content which a file or a snapshot still has.</summary>
internal sealed class SpaceSteps(World world, Changes changes, HistorySteps history)
{
    /// <summary>Two such files do not fit together.</summary>
    private const double FilledShare = 0.65;

    /// <summary>For the journal, the rows and the small files.</summary>
    private const double ToleranceShare = 0.15;

    private long _spaceBytes;
    private int _files;

    private long FreeBytes => _spaceBytes - world.Past.Where(past => past.IsSnapshot).Select(past => past.Tree).Append(world.Present)
        .SelectMany(LargeIn).Distinct().Sum(content => content.Length);

    public void Fill()
    {
        // In whole tens of MiB, so that a seed writes the same each time.
        const long unit = 10 << 20;
        if (_files == 0) _spaceBytes = world.Gateway.Nfs.AvailableBytes;
        else world.MayForgetTimes = true;
        var length = Math.Max(unit, (long)(FreeBytes * FilledShare) / unit * unit);
        changes.Write(world.Random.Pick(world.Gateway.Accesses)!, $"/large{++_files}", length);
    }

    public void Free()
    {
        var root = world.Random.Pick(world.Gateway.Accesses.Where(access => access.Person.IsRoot))!;
        foreach (var path in world.Present.Files.Where(path => world.Present[path].Content!.Value.IsLarge).ToList())
            changes.Remove(root, path);

        // No snapshot goes, or those that hold the content, or all.
        var goes = world.Random.Pick<Predicate<HistoryTree>>([_ => false, past => LargeIn(past.Tree).Any(), _ => true])!;
        foreach (var snapshot in world.Past.FindAll(past => past.IsSnapshot && goes(past))) history.Delete(snapshot);

        world.Report.Step("release the history");
        world.Gateway.Api.Ask($"POST {ApiSession.Volume}/history/release");
    }

    /// <summary>Clients are told the room that the model says.</summary>
    public void Check()
    {
        var (free, told, isNear) = (FreeBytes, 0L, false);
        world.Clock.TickDuring(TimeSpan.FromSeconds(1), () =>
            isNear = Patience.Until(() => Math.Abs((told = world.Gateway.Nfs.AvailableBytes) - free) <= _spaceBytes * ToleranceShare));
        if (!isNear) world.Report.Add(Violation.FreeSpace, $"{told >> 20} of {_spaceBytes >> 20} MiB are told to be free, not {free >> 20}");
    }

    private static IEnumerable<Content> LargeIn(Tree tree) =>
        tree.Nodes.Select(node => node.Content).OfType<Content>().Where(content => content.IsLarge);
}
