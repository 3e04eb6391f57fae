using Gateway.Replication.Rows;

namespace Gateway.Replication.Backups;

/// <summary>Writes rows of a catalog as frames.</summary>
/// <param name="frameBytes">A frame ends with the row that reaches this size.</param>
internal sealed class CatalogWriter(PackWriter packs, int frameBytes = Catalog.BatchBytes)
{
    private readonly RowBatchWriter _batch = new();
    private List<FramePlace> _frames = [];

    public ValueTask AddAsync(ObjectSize stored, CancellationToken cancellation)
    {
        _batch.Put(stored);
        return _batch.Bytes < frameBytes ? default : CutAsync(cancellation);
    }

    public ValueTask AddAsync(PlacedSlice placed, CancellationToken cancellation)
    {
        _batch.Put(placed);
        return _batch.Bytes < frameBytes ? default : CutAsync(cancellation);
    }

    /// <summary>Forgets the rows that no point has yet.</summary>
    public void Clear()
    {
        _batch.Clear();
        _frames.Clear();
    }

    /// <summary>Returns the frames since the last call.</summary>
    public async Task<List<FramePlace>> FinishAsync(CancellationToken cancellation)
    {
        if (_batch.Changes > 0) await CutAsync(cancellation);
        (var frames, _frames) = (_frames, []);
        return frames;
    }

    private async ValueTask CutAsync(CancellationToken cancellation)
    {
        _frames.Add(await packs.AddAsync(_batch.WrittenMemory, cancellation));
        _batch.Clear();
    }
}
