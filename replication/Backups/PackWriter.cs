using System.IO.Compression;

namespace Gateway.Replication.Backups;

/// <summary>
/// Puts frames into packs, and stores a few packs at once. One caller at a time. After a failure it can only be disposed.
/// </summary>
internal sealed class PackWriter(VolumeBackup backup, WriterId writer, BackupOptions options) : IDisposable
{
    private readonly ZstandardEncoder _compressor = FrameCipher.CreateCompressor();
    private readonly Queue<Task> _uploads = new();
    private readonly List<ObjectSize> _packs = [];

    private Pack? _open;
    private uint _number;

    /// <summary>The bytes of all packs so far.</summary>
    public long SentBytes { get; private set; }

    /// <summary>The same with the pack that is being filled.</summary>
    public long AddedBytes => SentBytes + (_open?.Length ?? 0);

    /// <summary>The next packs may take the reserve of the target.</summary>
    public bool UsesReserve { get; set; }

    /// <summary>May be changed after <see cref="FlushAsync"/>.</summary>
    public WriterMemory Memory { get; set; } = new(WriterMemory.BytesMax, new SparePacks());

    /// <summary>The place of a slice that is left out. Like the packs to come, it is above the last point.</summary>
    public FramePlace Nowhere => new(new ObjectId(writer, _number + 1), 0, 0);

    /// <summary>For a point. It is above the ids of all packs so far.</summary>
    public ObjectId NextId() => new(writer, ++_number);

    public async ValueTask<FramePlace> AddAsync(ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        if (_open is null)
        {
            var id = NextId();
            _open = new Pack(id, backup.CipherOfPack(id), Memory.Spares.Take());
        }

        var place = _open.Add(_compressor, content.Span);
        if (_open.Length >= options.PackBytes || _open.HasAllFrames) await CloseAsync(cancellation);
        return place;
    }

    /// <summary>Ends the pack unless it is small. Content stays for years, and should not keep much journal from being deleted.</summary>
    public Task SeparateAsync(CancellationToken cancellation) =>
        _open?.Length >= options.WasteBytesMin / 2 ? CloseAsync(cancellation) : Task.CompletedTask;

    /// <summary>Completes when all frames are stored.</summary>
    /// <returns>The packs since the last call.</returns>
    public async Task<ObjectSize[]> FlushAsync(CancellationToken cancellation)
    {
        if (_open is not null) await CloseAsync(cancellation);
        while (_uploads.TryDequeue(out var upload)) await upload;
        ObjectSize[] packs = [.. _packs];
        _packs.Clear();
        return packs;
    }

    public void Dispose()
    {
        _open?.Dispose();
        _compressor.Dispose();
    }

    private async Task CloseAsync(CancellationToken cancellation)
    {
        using var pack = _open!;
        _open = null;
        var content = pack.Finish(_compressor);
        _packs.Add(new ObjectSize(pack.Id, content.Length));
        SentBytes += content.Length;
        if (options.Rate is { } rate) await rate.PaceAsync(content.Length, cancellation);
        _uploads.Enqueue(UploadAsync(pack, content, cancellation));
        if (_uploads.Count >= Memory.Packs || _uploads.Peek().IsCompleted) await _uploads.Dequeue();
    }

    // After a failure the target may still be reading the buffer.
    private async Task UploadAsync(Pack pack, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        if (UsesReserve) await backup.Target.PutInReserveAsync(backup.NameOfPack(pack.Id), content, cancellation);
        else await backup.PutPackAsync(pack.Id, content, cancellation);
        Memory.Spares.Give(pack.Buffer);
    }
}
