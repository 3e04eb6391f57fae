using System.Text;
using Gateway.MemoryStores;
using Gateway.Replication.Backups;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Backups;

/// <summary>A volume in memory with the writer of its backup. A file is a row with <c>N</c> and its name, whose value refers to a slice.</summary>
internal sealed class BackedUpVolume : IBackupSource, ISliceHold, IAsyncDisposable
{
    public const string Name = "family-photos";

    private readonly ManualTime _time;
    private readonly Random _random = new(1);
    private readonly BackupWriter _writer;

    private BackedUpVolume(Volume volume, VolumeBackup backup, BackupOptions options, ManualTime time)
    {
        (Volume, Backup, _time) = (volume, backup, time);
        _writer = new BackupWriter(backup, new WriterId(1, 1, 1, 0xFEDCBA9876543210), this, new BackupLabel(Name, Secret), new MemoryRowStore(), options, _time);
    }

    public static RecoveryKey Key { get; } = new([.. Enumerable.Range(0, RecoveryKey.Bytes).Select(at => (byte)(at * 37 & 255))]);

    public static Guid Id { get; } = new("7d0c4a1e-52b3-4f68-9a27-c1e5d3b8f604");

    public static byte[] Secret { get; } = "the secret of the cluster, 32 b."u8.ToArray();

    public Volume Volume { get; }

    public VolumeBackup Backup { get; }

    public ManualTime Time => _time;

    public BackupWriter Writer => _writer;

    public Dictionary<string, (SliceRef Slice, byte[] Content)> Files { get; } = [];

    public ulong Epoch => Volume.Store.Epoch;

    public bool IsLost => false;

    public static async Task<BackedUpVolume> StartAsync(IBackupTarget target, BackupOptions? options = null, VolumeStoreOptions? store = null)
    {
        var backup = await Replication.Backups.Backup.CreateAsync(target, Key, new Guid("11111111-2222-4333-8444-555555555555"), default);
        var time = new ManualTime();
        var volume = new BackedUpVolume(await Volume.StartAsync(store, time: time), backup.Of(Id), options ?? new BackupOptions(), time);
        await volume._writer.StartAsync(default);
        return volume;
    }

    /// <summary>The content cannot be compressed.</summary>
    public async Task<SliceRef> WriteAsync(string name, int bytes)
    {
        var (content, value) = (new byte[bytes], new byte[SliceRef.Bytes]);
        _random.NextBytes(content);
        var slice = (await Volume.Slices.WriteSliceAsync(content, null, 0, default)).Slice;
        slice.Write(value);
        var outcome = await Volume.Execute(context =>
        {
            context.Reference(slice);
            context.Put(Encoding.UTF8.GetBytes($"N{name}"), value);
        });
        Assert.That(outcome, Is.EqualTo(StoreOutcome.Ok));
        Files[name] = (slice, content);
        return slice;
    }

    /// <summary>A minute later, sends all that can be sent.</summary>
    public async Task<BackupPoint> BackUpAsync()
    {
        _time.Advance(TimeSpan.FromMinutes(1));
        for (var steps = 0; await _writer.StepAsync(StepMode.Latest, default); steps++) Assert.That(steps, Is.LessThan(10));
        return _writer.Tip!;
    }

    public IRowSnapshot OpenSnapshot() => Volume.Store.OpenSnapshot();

    public ValueTask<bool> ConfirmAsync(CancellationToken cancellation) => ValueTask.FromResult(true);

    public IAsyncEnumerable<JournalEntry> ReadJournalAsync(ulong after, ulong end, CancellationToken cancellation) =>
        Volume.Journal.Entries.Where(entry => entry.Index > after && entry.Index <= end).ToAsyncEnumerable();

    public Task<Checkpoint?> WriteCheckpointAsync(CancellationToken cancellation) => Volume.Store.WriteCheckpointAsync(isBase: true);

    public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation) =>
        Volume.Slices.ReadSliceAsync(slice, offset, destination, cancellation);

    public ISliceHold Hold() => this;

    public void Narrow(Func<SliceId, SliceRef?> findUnsent)
    {
    }

    public void Release(SliceId slice)
    {
    }

    void IDisposable.Dispose()
    {
    }

    public ValueTask DisposeAsync()
    {
        _writer.Dispose();
        return Volume.DisposeAsync();
    }
}
