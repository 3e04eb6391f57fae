using Gateway.MemoryStores;
using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Tests.Store.History;

/// <summary>What the nodes keep of old values behind the floor, and what a gateway gets back from that.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RunThinningTests : IAsyncDisposable
{
    private static readonly string[] Names = ["first", "second", "third"];

    private readonly ManualTime _time = new();
    private readonly RecordedHistory _history = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("thinning-").FullName;
    private Volume _volume = null!;
    private HistoryUpkeep _upkeep = null!;

    public async ValueTask DisposeAsync()
    {
        await _volume.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Only_what_names_need_stays_behind_the_floor([Values] bool isOnDisk)
    {
        await FillAsync(isOnDisk);
        var named = Array.ConvertAll(Names, Read);
        var whole = Bytes;
        await _upkeep.ThinAsync(default);
        Assert.That(Bytes, Is.EqualTo(whole), "The window reaches back to everything.");

        await _upkeep.MoveAsync(keptSeconds: 0);
        await _upkeep.ThinAsync(default);
        var thinned = Bytes;
        Assert.That(thinned, Is.LessThan(whole / 4));
        Assert.That(Array.ConvertAll(Names, Read), Is.EqualTo(named));

        await TakeOverWithoutRowsAsync();
        Assert.That(Array.ConvertAll(Names, Read), Is.EqualTo(named));

        // A new owner does not know what was thinned. Without the name in the middle, less is needed.
        var runs = Runs;
        await _upkeep.ThinAsync(default);
        Assert.That(Runs.SelectMany(run => run.Slices), Is.EqualTo(runs.SelectMany(run => run.Slices)));
        await _volume.Store.ExecuteAsync(new DeleteSnapshot(Names[1]));
        await _upkeep.ThinAsync(default);
        Assert.That(Bytes, Is.LessThan(thinned));
        Assert.That((Read(Names[0]), Read(Names[2])), Is.EqualTo((named[0], named[2])));
    }

    [Test]
    public async Task A_run_that_went_meanwhile_does_not_come_back()
    {
        await FillAsync(isOnDisk: false);
        var run = Runs[0];
        foreach (var name in Names) await _volume.Store.ExecuteAsync(new DeleteSnapshot(name));
        await _upkeep.MoveAsync(keptSeconds: 0);
        var stored = _volume.Slices.Stored.Count;
        var slice = (await _volume.Store.WriteSliceAsync(new byte[1])).Slice;
        await _volume.Store.ExecuteAsync(new ReplaceRun(run, new SlicedRun(run.Number, [slice])));
        Assert.That(Runs, Is.Empty);
        Assert.That(_volume.Slices.Stored, Has.Count.EqualTo(stored));
    }

    private List<SlicedRun> Runs
    {
        get
        {
            using var present = _volume.Store.OpenSnapshot();
            return SlicedRun.ReadAll(present, 0, uint.MaxValue);
        }
    }

    private long Bytes => Runs.Sum(run => run.Slices.Sum(slice => (long)slice.Length));

    // Many runs, between which a hundred rows change again and again.
    private async Task FillAsync(bool isOnDisk)
    {
        IRowStore rows = isOnDisk ? LmdbRowStore.Open(_directory, new LmdbOptions { MapBytes = 32 << 20 }) : new MemoryRowStore();
        await StartAsync(await Volume.StartAsync(new VolumeStoreOptions { RunBytes = 3000 }, rows: rows, time: _time));
        await _volume.Store.ExecuteAsync(new SetHistory(1_000_000, new RowKinds([RecordedHistory.Kind])));
        var random = new Random(1);
        foreach (var name in Names)
        {
            for (var second = 0; second < 150; second++)
            {
                _time.Advance(TimeSpan.FromSeconds(1));
                await _history.ChangeAsync(_volume, random);
            }

            await _volume.Store.ExecuteAsync(new CreateSnapshot(name, 0));
        }

        for (var second = 0; second < 100; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await _history.ChangeAsync(_volume, random);
        }

        await _volume.Store.WriteCheckpointAsync();
    }

    private async Task TakeOverWithoutRowsAsync()
    {
        var last = _volume;
        last.Journal.Stop(JournalStop.Fenced);
        await last.Store.Stopped;
        var checkpoint = last.Journal.Entries.Last(entry => entry.Type == JournalEntryType.Checkpoint);
        var rows = new MemoryRowStore();
        await Checkpoint.Read(checkpoint.Payload.Span)!.RestoreAsync(last.Slices, rows, default);
        await StartAsync(await Volume.StartAsync(
            epoch: last.Store.Epoch + 1, entries: last.Journal.Entries, rows: rows, slices: last.Slices, time: _time));
        await last.DisposeAsync();
    }

    private async Task StartAsync(Volume volume)
    {
        _volume = volume;
        _upkeep = new HistoryUpkeep(volume.Rows, volume.Store, volume.Slices, _time, new TestLog());
        await _upkeep.LoadAsync(default);
    }

    private string Read(string name)
    {
        using var present = _volume.Store.OpenSnapshot();
        var named = Snapshot.Find(present, name)!;
        Assert.That(_volume.Store.OpenHistory(new Moment(0, named.Number, 0, named.Run), out var view), Is.EqualTo(StoreOutcome.Ok));
        using (view)
        {
            var rows = new RowBatchWriter();
            using var cursor = view!.OpenCursor();
            for (var more = cursor.Seek([RecordedHistory.Kind]); more; more = cursor.MoveNext()) rows.Put(cursor.Key, cursor.Value);
            return Convert.ToHexString(rows.Written);
        }
    }
}
