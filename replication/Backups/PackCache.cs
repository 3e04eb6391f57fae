namespace Gateway.Replication.Backups;

/// <summary>The parts of packs that were read last, or are being read. Readers of one part share its request. Any thread.</summary>
internal sealed class PackCache(VolumeBackup backup)
{
    private const long BytesMax = 96 << 20;
    private const int PartsMax = 256;

    /// <summary>After so many requests for small frames of a pack, the whole of it is cheaper.</summary>
    private const int SmallReadsMax = 8;

    private const int SmallBytes = 256 << 10;

    private readonly Lock _gate = new();

    /// <summary>The last used comes last.</summary>
    private readonly List<(FramePlace Range, Lazy<Task<byte[]?>> Bytes)> _parts = [];

    /// <summary>The content of a frame; null if it is missing or damaged.</summary>
    /// <param name="packBytes">The size of its pack; 0 if that is unknown.</param>
    /// <param name="isWhole">The other frames of the pack will be read soon.</param>
    /// <param name="closing">Ends the request, which other readers may share.</param>
    public async Task<byte[]?> ReadAsync(FramePlace place, int packBytes, bool isWhole, CancellationToken closing)
    {
        var (range, request) = Find(place, packBytes, isWhole, closing);
        byte[]? bytes;
        try
        {
            bytes = await request.Value;
        }
        catch
        {
            Forget(request);
            throw;
        }

        if (backup.Open(place, bytes, range.Offset) is { } content) return content;

        // Damage is not remembered, because the pack may be put back. But a whole pack is not fetched again for each of its frames.
        if (range != place) return backup.Open(place, await backup.ReadRangeAsync(place, closing), place.Offset);
        Forget(request);
        return null;
    }

    /// <summary>Begins to read a pack. Its first reader meets any failure.</summary>
    public void ReadAhead(ObjectSize pack, CancellationToken closing) =>
        _ = Find(new FramePlace(pack.Id, 0, pack.Bytes), pack.Bytes, isWhole: true, closing).Bytes.Value;

    private (FramePlace Range, Lazy<Task<byte[]?>> Bytes) Find(FramePlace place, int packBytes, bool isWhole, CancellationToken closing)
    {
        lock (_gate)
        {
            var at = _parts.FindLastIndex(
                part => part.Range.Pack == place.Pack && part.Range.Offset <= place.Offset && part.Range.End >= place.End);
            var part = at >= 0 ? _parts[at] : Begin(place, packBytes, isWhole, closing);
            if (at >= 0) _parts.RemoveAt(at);
            _parts.Add(part);
            while (_parts.Count > PartsMax || at < 0 && _parts.Sum(one => (long)one.Range.Length) > BytesMax) _parts.RemoveAt(0);
            return part;
        }
    }

    // The request begins outside of the lock.
    private (FramePlace Range, Lazy<Task<byte[]?>> Bytes) Begin(FramePlace place, int packBytes, bool isWhole, CancellationToken closing)
    {
        isWhole |= _parts.Count(part => part.Range.Pack == place.Pack && part.Range.Length < SmallBytes) >= SmallReadsMax;
        var range = isWhole && packBytes >= place.End && packBytes <= Pack.BytesMax ? new FramePlace(place.Pack, 0, packBytes) : place;
        return (range, new Lazy<Task<byte[]?>>(() => backup.ReadRangeAsync(range, closing)));
    }

    private void Forget(Lazy<Task<byte[]?>> request)
    {
        lock (_gate) _parts.RemoveAll(part => part.Bytes == request);
    }
}
