using Gateway.MemoryStores;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Tests.Backups;

public sealed class BacklogRangesTests
{
    [Test]
    public void The_sums_are_those_of_all_rows_after_any_changes([Range(0, 3)] int seed)
    {
        using var rows = new MemoryRowStore();
        var (random, catalog) = (new Random(seed), new Catalog(rows));
        var (ranges, snapshots) = (new BacklogRanges(catalog), new List<Snapshot>());
        for (var round = 0; round < 60; round++)
        {
            var (first, step, removes) = (random.Next(6000), random.Next(1, 4), random.Next(5) < 2);
            var ids = round % 25 == 24 ? Enumerable.Range(0, 13_000) : Enumerable.Range(0, random.Next(3) == 0 ? 2000 : 3).Select(at => first + at * step);
            foreach (var id in ids.Select(at => new SliceId((ulong)at / 3000, (ulong)at)))
            {
                ranges.NoteChange(id);
                if (removes || round % 25 == 24) catalog.DeleteWanted(id);
                else catalog.Put(new WantedSlice(new SliceRef(id, random.Next(1, 100), 0), (uint)(round % 2 * random.Next(1, 100)), (WantedState)random.Next(round % 3 + 1)));
            }

            catalog.Apply();
            if (random.Next(4) == 0) snapshots = [new Snapshot("s", (uint)random.Next(100), 0, 0, 0, new SliceId((ulong)random.Next(4), 0))];
            var (goal, all) = (new Goal(default, default, default, snapshots, null, []), catalog.Wanted.ToList());
            var (required, later) = (all.FindAll(goal.Requires), all.FindAll(one => !goal.Requires(one) && one.State != WantedState.Lost));
            Assert.That(ranges.Count(goal), Is.EqualTo(new PointContent
            {
                MissingBytes = required.Sum(one => one.Slice.Length),
                LaterBytes = later.Sum(one => one.Slice.Length),
                LostBytes = all.Where(one => one.State == WantedState.Lost).Sum(one => one.Slice.Length),
                HistoryFrom = all.Where(one => one.State != WantedState.Packed).Select(one => one.Death).DefaultIfEmpty().Max(),
            }));
            Assert.That(ranges.Read(goal, areRequired: true).SequenceEqual(required));
            Assert.That(ranges.Read(goal, areRequired: false).SequenceEqual(later));
        }
    }
}
