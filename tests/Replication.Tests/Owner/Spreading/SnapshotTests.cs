using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Tests.Owner.Spreading;

/// <summary>What snapshots hold while several trays are open, so that the ids of slices do not grow with time.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SnapshotTests
{
    [TestCase(3, 1)]
    [TestCase(6, 0)]
    public async Task A_snapshot_holds_the_slices_of_all_open_trays_and_no_later_ones(int nodes, byte lastClass)
    {
        await using var volume = await StartAsync(nodes);
        await volume.WriteAsync(2, 1000);
        await volume.WriteAsync(2, 1000, lastClass);
        var earlier = volume.Written;
        await ExecuteAsync(volume, new CreateSnapshot("kept", 0));
        await volume.WriteAsync(4, 1000);
        var later = volume.Written.Except(earlier).ToList();

        await DeleteAllAsync(volume);
        Assert.That(earlier.Select(one => IsStored(volume, one.Slice)), Is.All.True);
        Assert.That(later.Select(one => IsStored(volume, one.Slice)), Is.All.False);
        await volume.ReopenAsync();
        foreach (var (slice, bytes) in earlier) await TestCluster.CheckAsync(volume.Host.Store, slice, bytes);
    }

    [Test]
    public async Task A_mark_of_an_earlier_version_is_raised_before_anything_is_freed([Values] bool isOpen, [Values] bool isFollowed)
    {
        await using var volume = await StartAsync(3);
        await ExecuteAsync(volume, new CreateSnapshot("exact", 0));
        await volume.WriteAsync(1, 1000);
        await volume.WriteAsync(1, 1000, contentClass: 1);
        var earlier = volume.Written;

        // Those versions took the id of one more slice, which went to the first tray.
        var mark = isOpen ? Snapshot.Open : (await volume.Host.Store.WriteSliceAsync(new byte[1])).Slice.Id;
        await ExecuteAsync(volume, new EarlierSnapshot(mark));
        await volume.FreeAsync(earlier.Count);
        if (isFollowed) await ExecuteAsync(volume, new CreateSnapshot("next", 0));
        await DeleteAllAsync(volume);
        Assert.That(earlier.Select(one => IsStored(volume, one.Slice)), Is.All.True);

        await volume.ReopenAsync();
        await volume.WriteAsync(1, 1000);
        var later = volume.Written.Single().Slice;
        await DeleteAllAsync(volume);
        Assert.That(IsStored(volume, later), Is.False);
        foreach (var (slice, bytes) in earlier) await TestCluster.CheckAsync(volume.Host.Store, slice, bytes);
    }

    [Test]
    public async Task A_slice_outside_the_window_stays_only_if_a_snapshot_may_need_it([Values] bool isDoubtful)
    {
        await using var volume = await StartAsync(3);
        await volume.WriteAsync(2, 1000);
        await volume.WriteAsync(1, 1000, contentClass: 1);
        await volume.Host.Store.ExecuteAsync(new TestCluster.Free(volume.Written[0].Slice, isInWindow: false));
        await ExecuteAsync(volume, isDoubtful ? new EarlierSnapshot(volume.Written[1].Slice.Id) : new CreateSnapshot("kept", 0));
        await volume.WriteAsync(1, 1000);

        foreach (var (slice, _) in volume.Written.Skip(1)) await volume.Host.Store.ExecuteAsync(new TestCluster.Free(slice, isInWindow: false));
        Assert.That(volume.Written.Select(one => IsStored(volume, one.Slice)), Is.EqualTo(new[] { false, true, true, isDoubtful }));
    }

    private static async Task<SpreadVolume> StartAsync(int nodes)
    {
        var volume = await SpreadVolume.StartAsync(nodes);
        await volume.GrowAsync(nodes);
        await volume.ChangeAsync(new LayoutRequest { Directory = (7, 1), Protection = SpreadVolume.Parse("2+1") });
        await ExecuteAsync(volume, new SetHistory(86_400, RowKinds.None));
        return volume;
    }

    private static async Task ExecuteAsync(SpreadVolume volume, Mutation mutation) =>
        Assert.That(await volume.Host.Store.ExecuteAsync(mutation), Is.EqualTo(StoreOutcome.Ok));

    private static async Task DeleteAllAsync(SpreadVolume volume)
    {
        await volume.FreeAsync(volume.Written.Count);
        await new HistoryFloor(volume.Host.Store, NullLogger.Instance).MoveAsync(keptSeconds: 0, leastFloor: 0);
    }

    private static bool IsStored(SpreadVolume volume, SliceRef slice)
    {
        using var rows = volume.Host.Store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(rows, slice.Id, out _);
    }

    private sealed class EarlierSnapshot(SliceId mark) : SystemMutation
    {
        public override void Execute(MutationContext context)
        {
            var present = Moment.FindPresent(context);
            context.Put(Snapshot.KeyOf("old"), new Snapshot("old", present.Number, present.Run, 0, 0, mark).ToValue());
            foreach (var (key, value) in (present with { Number = present.Number + 1 }).ToRows()) context.Put(key, value);
        }
    }
}
