using System.Buffers;
using Gateway.Replication.Disks;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Offline;

/// <summary>The slices in the segment files of a stopped node. Every call completes on the caller's thread.</summary>
/// <remarks>
/// Discards are ignored. Rows of an earlier time may still refer to a discarded slice, and its checksums show whether the bytes are left.
/// </remarks>
internal sealed class OfflineSlices : ISliceSource
{
    private readonly SliceCatalog _catalog = new();
    private readonly SliceReader _reader;

    /// <param name="warnings">Receives a line for each segment that cannot be read.</param>
    public OfflineSlices(ReadOnlyDisk disk, List<string> warnings, CancellationToken cancellation)
    {
        _reader = new SliceReader(_catalog);
        foreach (var name in disk.List())
        {
            cancellation.ThrowIfCancellationRequested();
            if (!SliceFormat.TryParseName(name, out var sequence)) continue;

            try
            {
                Load(sequence, disk.OpenOnDemand(name));
            }
            catch (DiskException error) when (error.Fault != DiskFault.TooManyFiles)
            {
                warnings.Add($"{name} is skipped: {error.Message}");
            }
        }
    }

    public bool IsEmpty => _catalog.Totals.Count == 0;

    /// <summary>Whether the slice is there, and is not known to be damaged.</summary>
    public bool Has(SliceId id) => _catalog.Find(id).State == SliceState.Live;

    /// <summary>Reads any range of a slice, and checks every block that the range touches.</summary>
    public bool TryRead(SliceRef slice, int offset, Span<byte> destination)
    {
        const int block = SliceLimits.BlockBytes;
        var from = offset / block * block;
        var length = Math.Min(slice.Length, (offset + destination.Length + block - 1) / block * block) - from;
        if (length == destination.Length) return TryReadBlocks(slice, from, destination);

        var blocks = ArrayPool<byte>.Shared.Rent(length);
        var isRead = TryReadBlocks(slice, from, blocks.AsSpan(0, length));
        if (isRead) blocks.AsSpan(offset - from, destination.Length).CopyTo(destination);
        ArrayPool<byte>.Shared.Return(blocks);
        return isRead;
    }

    public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        return new(TryRead(slice, offset, destination.Span) ? StoreOutcome.Ok : StoreOutcome.Damaged);
    }

    // Content that could not be looked at must not be reported as missing.
    private bool TryReadBlocks(SliceRef slice, int offset, Span<byte> destination) => _reader.Read(slice, offset, destination, []) switch
    {
        SliceOutcome.Failed => throw new DiskException(DiskFault.TooManyFiles, "A segment cannot be opened: too many open files."),
        var outcome => outcome == SliceOutcome.Ok,
    };

    private void Load(uint sequence, CachedFile file)
    {
        var segment = new SliceSegment(sequence, file, file.Length);
        var scan = new SliceScan(segment);
        scan.Run();
        _catalog.Add(segment);
        foreach (var (id, place) in scan.Slices) _catalog.Load(id, place);
        if (scan.IsTorn) LoadTorn(segment);
    }

    // Damage in the last flush looks like a torn write. A node drops it and is healed; here the intact blocks may be the only copy.
    private void LoadTorn(SliceSegment segment)
    {
        var end = segment.End;
        foreach (var record in new SliceScan(segment).FindRecords())
        {
            if (record.Offset < end) continue;

            end = record.End;
            if (record.Kind == SliceRecordKind.Slice && _catalog.Find(record.Slice.Id).State == SliceState.None)
                _catalog.Load(record.Slice.Id, new SlicePlace(segment.Sequence, record.Offset, record.Slice.Length, SliceState.Live));
        }
    }
}
