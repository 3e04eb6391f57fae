using Gateway.Replication.Checksums;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Wire;

/// <summary>
/// The bytes of one slice while they are sent to several nodes. They are either copied once, or lent by a source. The links
/// share the buffer, and the last one frees it.
/// </summary>
internal sealed class SliceBuffer : IPayloadLender
{
    private readonly byte[]? _rented;
    private readonly uint[] _blockCrcs;
    private LentPayload _payload;
    private int _references = 1;

    /// <summary>Copies the bytes.</summary>
    public SliceBuffer(ReadOnlySpan<byte> data)
    {
        _rented = PayloadBuffers.Rent(data.Length);
        _payload = new LentPayload(_rented.AsMemory(0, data.Length), null);
        _blockCrcs = new uint[SliceRecord.BlocksOf(data.Length)];

        // Copy in blocks, so that the bytes are still in the processor's cache when the checksum is computed.
        for (var block = 0; block < _blockCrcs.Length; block++)
        {
            var at = block * SliceLimits.BlockBytes;
            var piece = data.Slice(at, Math.Min(SliceLimits.BlockBytes, data.Length - at));
            piece.CopyTo(_rented.AsSpan(at));
            _blockCrcs[block] = Checksums.Crc32C.Compute(piece);
        }

        Crc32C = Crc32CSum.JoinBlocks(_blockCrcs, SliceLimits.BlockBytes, data.Length);
    }

    /// <summary>Takes ownership of the payload and releases it at the end.</summary>
    public SliceBuffer(LentPayload lent)
    {
        _payload = lent;
        _blockCrcs = new uint[SliceRecord.BlocksOf(lent.Length)];
        SliceRecord.ComputeBlockCrcs(lent.Bytes.Span, _blockCrcs);
        Crc32C = Crc32CSum.JoinBlocks(_blockCrcs, SliceLimits.BlockBytes, lent.Length);
    }

    public uint Crc32C { get; }

    public ReadOnlyMemory<uint> BlockCrcs => _blockCrcs;

    /// <summary>Returns the bytes for one more reader, which must release them.</summary>
    public LentPayload Share()
    {
        Interlocked.Increment(ref _references);
        return new LentPayload(_payload.Bytes, this);
    }

    public void PayloadReleased()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Holds(left >= 0, "a slice's buffer was released too often");
        if (left != 0) return;

        var payload = _payload;
        _payload = default;
        if (_rented is null) payload.Release();
        else PayloadBuffers.Return(_rented);
    }
}
