using System.IO.Compression;

namespace Gateway.Replication.Backups;

/// <summary>
/// Puts frames into packs, and stores a few packs at once. One caller at a time. After a failure it can only be disposed.
/// </summary>
internal sealed class PackWriter(VolumeBackup backup, WriterId writer, BackupOptions options) : IDisposable
{
    private const int UploadsMax = 3;

    private readonly ZstandardEncoder _compressor = FrameCipher.CreateCompressor();
    private readonly Queue<Task<byte[]>> _uploads = new();
    private readonly List<ObjectSize> _packs = [];

    /// <summary>At most one for each upload. New ones for each point would leave more garbage than the writer otherwise needs.</summary>
    private readonly Stack<byte[]> _spares = [];

    private Pack? _open;
    private uint _number;

    /// <summary>The bytes of all packs so far.</summary>
    public long SentBytes { get; private set; }

    /// <summary>For a point. It is above the ids of all packs so far.</summary>
    public ObjectId NextId() => new(writer, ++_number);

    public async ValueTask<FramePlace> AddAsync(ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        if (_open is null)
        {
            var id = NextId();
            _open = new Pack(id, backup.CipherOfPack(id), _spares.TryPop(out var spare) ? spare : []);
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
        while (_uploads.TryDequeue(out var upload)) _spares.Push(await upload);
        ObjectSize[] packs = [.. _packs];
        _packs.Clear();
        return packs;
    }

    /// <summary>Gives up the buffers, because there is nothing to send for now.</summary>
    public void Rest() => _spares.Clear();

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
        if (_uploads.Count == UploadsMax || _uploads.Peek().IsCompleted) _spares.Push(await _uploads.Dequeue());
    }

    private async Task<byte[]> UploadAsync(Pack pack, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        await backup.PutPackAsync(pack.Id, content, cancellation);
        return pack.Buffer;
    }
}
