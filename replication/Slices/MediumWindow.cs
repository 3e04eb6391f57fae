using System.Buffers;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>
/// Reads small records from the medium together with those that follow. Such reads bypass the kernel's read-ahead, so on a busy spinning
/// disk each would cost a seek.
/// </summary>
/// <remarks>For one pass on one thread. Its bytes may be older than a record, so they are no proof of damage.</remarks>
internal sealed class MediumWindow : IDisposable
{
    private const int Bytes = 128 << 10;

    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(Bytes);
    private SliceSegment? _segment;
    private long _offset;
    private int _validBytes;

    /// <summary>False if the record has to be read alone: it is large, or a sector near it cannot be read.</summary>
    public bool TryRead(SliceSegment segment, SlicePlace place, Span<byte> header, Span<byte> data)
    {
        if (place.Length > SliceLimits.BlockBytes) return false;

        var end = place.DataOffset + place.Length;
        if (segment != _segment || place.Offset < _offset || end > _offset + Bytes) MoveTo(segment, place.Offset);
        if (end > _offset + _validBytes) return false;

        _buffer.AsSpan((int)(place.Offset - _offset), header.Length).CopyTo(header);
        _buffer.AsSpan((int)(place.DataOffset - _offset), data.Length).CopyTo(data);
        return true;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private void MoveTo(SliceSegment segment, long offset)
    {
        (_segment, _offset) = (segment, offset);
        try
        {
            _validBytes = segment.File.ReadMedium(offset, _buffer.AsSpan(0, Bytes));
        }
        catch (DiskException)
        {
            // The reads of single records show which of them it concerns.
            _validBytes = 0;
        }
    }
}
