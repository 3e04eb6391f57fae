using Gateway.MemoryStores;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>What the upkeep reads of a history that snapshots hold.</summary>
public sealed class HistoryCostTests
{
    [Test]
    public async Task Old_slices_are_read_again_only_when_their_snapshot_goes([Values(300, 3000)] int held)
    {
        var (time, rows) = (new ManualTime(), new CountingRows(new MemoryRowStore()));
        await using var volume = await Volume.StartAsync(new() { JournalRestBytes = long.MaxValue }, rows: rows, time: time);
        var writers = new PatientStore(volume.Store, time) { Forecast = new SpaceForecast(volume.Slices, volume.Store.Released, () => 0, time) };
        var upkeep = new HistoryUpkeep(rows, volume.Store, volume.Slices, time, new TestLog()) { Writers = writers };
        await volume.Store.ExecuteAsync(new SetHistory(60, RowKinds.None));
        var slices = new List<SliceRef>();
        while (slices.Count < held) slices.Add((await volume.Store.WriteSliceAsync(new byte[10])).Slice);
        await volume.Execute(context => slices.ForEach(context.Reference));
        await volume.Store.ExecuteAsync(new CreateSnapshot("kept", 0));
        await volume.Execute(context => slices[10..].ForEach(slice => context.Discard(slice)));
        await DeleteSlowlyAsync(slices[..5]);

        var before = rows.Moves;
        await DeleteSlowlyAsync(slices[5..10]);

        Assert.That(rows.Moves - before, Is.LessThan(250));
        using (var present = rows.OpenSnapshot()) Assert.That(upkeep.StatusOf(present)!.NamedBytes, Is.EqualTo(10 * held));
        await volume.Store.ExecuteAsync(new DeleteSnapshot("kept"));
        await PassAsync();
        Assert.That(volume.Slices.Stored, Is.Empty);

        async Task DeleteSlowlyAsync(List<SliceRef> some)
        {
            foreach (var slice in some)
            {
                await volume.Execute(context => context.Discard(slice));
                await PassAsync();
            }
        }

        Task PassAsync()
        {
            time.Advance(TimeSpan.FromMinutes(11));
            return upkeep.LookAsync(default);
        }
    }
}
