using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Store.History;

namespace Gateway.Replication.Tests.Backups;

public sealed class FoundPointTests
{
    [Test]
    public async Task Rows_with_a_history_and_snapshots_are_rebuilt_on_disk_for_every_point()
    {
        var (target, history, random, points) = (new MemoryTarget(), new RecordedHistory(), new Random(1), new List<BackupPoint>());
        await using var volume = await BackedUpVolume.StartAsync(target, new BackupOptions { ChainPointsMax = 2 }, new VolumeStoreOptions { RunBytes = 3000, StateHashEvery = 10 });
        Assert.That(await volume.Volume.Store.ExecuteAsync(new SetHistory(1_000_000, new RowKinds([RecordedHistory.Kind]))), Is.EqualTo(StoreOutcome.Ok));
        for (var round = 0; round < 40; round++)
        {
            volume.Time.Advance(TimeSpan.FromSeconds(2));
            await history.ChangeAsync(volume.Volume, random);
            await volume.WriteAsync($"{round}", 100);
            if (round % 7 == 0) await volume.Volume.Store.ExecuteAsync(new CreateSnapshot($"snapshot-{round}", 0));
            if (round % 9 == 0) await volume.Volume.Store.WriteCheckpointAsync();
            if (round % 8 == 7) points.Add(await volume.BackUpAsync());
        }

        Assert.That(points.Any(point => point.Base is [2, ..]), "A base has old values.");
        var directory = Directory.CreateTempSubdirectory("backup-rows-");
        try
        {
            foreach (var (at, point) in points.Index())
            {
                using var rows = LmdbRowStore.Open(Path.Join(directory.FullName, $"{at}"), new LmdbOptions());
                var restored = (await new SampleBackup(target, points, volume.Files) { Rows = rows }.RestoreAsync(point.Time))!;
                using var view = rows.OpenSnapshot();
                Assert.That((restored.Point, restored.Read.Count, restored.UnlistedBytes, Snapshot.ReadAll(view).Count), Is.EqualTo((point.Id, 8 * at + 8, 0L, at + 2)));
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
