using System.Collections.Concurrent;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>A copy of the rows and slices of a volume.</summary>
internal sealed class MemoryBackup : IBackedUpFiles
{
    private readonly List<(byte[] Key, byte[] Value)> _rows = [];

    public BackupOrigin Origin { get; } = new(Guid.AllBitsSet, Guid.Empty, new ObjectId(new WriterId(1, 2, 3, 4), 5));

    public long Second => 1;

    /// <summary>Null for one that is listed, but damaged.</summary>
    public Dictionary<SliceRef, byte[]?> Slices { get; } = [];

    public ConcurrentQueue<SliceRef> Read { get; } = [];

    /// <summary>Runs before each read.</summary>
    public Action Reading { get; set; } = () => { };

    public static async Task<MemoryBackup> TakeAsync(MemoryVolumeStore store)
    {
        var backup = new MemoryBackup();
        using (var rows = store.OpenSnapshot())
        using (var cursor = rows.OpenCursor())
        {
            for (var more = cursor.Seek([1]); more; more = cursor.MoveNext()) backup._rows.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        }

        foreach (var slice in store.LiveSlices())
            Assert.That(await store.ReadSliceAsync(slice, 0, backup.Slices[slice] = new byte[slice.Length]), Is.EqualTo(StoreOutcome.Ok));
        return backup;
    }

    public IRowView OpenRows() => new RowList(_rows);

    public bool Has(SliceRef slice) => Slices.ContainsKey(slice);

    public Task<byte[]?> ReadAsync(SliceRef slice, CancellationToken cancellation)
    {
        Read.Enqueue(slice);
        Reading();
        return Task.FromResult(Slices.GetValueOrDefault(slice));
    }

    public ValueTask DisposeAsync() => default;
}
