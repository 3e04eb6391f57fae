using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Store;

public sealed class RebuildCheckTests
{
    [Test]
    public async Task Hashes_alone_give_the_sum_of_the_rows([Values] bool hasStart, [Values(5, 100_000)] int keysMax)
    {
        await using var volume = await Volume.StartAsync(new VolumeStoreOptions { StateHashEvery = 10 });
        var (random, model) = (new Random(4), new SortedDictionary<byte[], byte[]>(new Rows.ByteOrder()));
        for (var i = 0; i < 100; i++) await volume.Execute(context => RandomMutation.Run(context, random, model));
        var checkpoint = (await volume.Store.WriteCheckpointAsync())!;
        for (var i = 0; i < 100; i++) await volume.Execute(context => RandomMutation.Run(context, random, model));
        using var rows = volume.Store.OpenSnapshot();
        volume.Journal.Stop(JournalStop.Fenced);
        await volume.Store.Stopped;
        var entries = volume.Journal.Entries.Where(entry => entry.Index <= rows.Position.Index).ToList();
        var check = new RebuildCheck(new Source(volume, entries), keysMax);
        var start = hasStart ? checkpoint : null;

        Assert.That(await check.AddUpAsync(checkpoint, default), Is.EqualTo(checkpoint.Sum));
        Assert.That(await check.ReplayAsync(start, default), Is.EqualTo((RowSum.Read(rows, default), 0UL)));

        var at = entries.FindLastIndex(entry => entry.Type == JournalEntryType.StateHash);
        var hash = StateHashRecord.Read(entries[at].Payload.Span);
        entries[at] = entries[at] with { Payload = (hash with { SetHash = 1 }).ToPayload() };
        Assert.That((await check.ReplayAsync(start, default))?.WrongHashAt, Is.EqualTo(hash.Index));

        volume.Slices.Corrupt(checkpoint.AllSlices.First().Id);
        Assert.That(await check.AddUpAsync(checkpoint, default), Is.Null);
    }

    private sealed class Source(Volume volume, List<JournalEntry> entries) : IRebuildSource
    {
        public async Task<ReadOnlyMemory<byte>?> ReadRowsAsync(SliceRef slice, CancellationToken cancellation) =>
            await CheckpointSlice.ReadAsync(slice, volume.Slices, cancellation) is (StoreOutcome.Ok, var rows) ? rows : (ReadOnlyMemory<byte>?)null;

        public Task<bool> ReadJournalAsync(ulong after, Action<JournalEntry> note, CancellationToken cancellation)
        {
            foreach (var entry in entries.Where(entry => entry.Index > after)) note(entry);
            return Task.FromResult(true);
        }
    }
}
