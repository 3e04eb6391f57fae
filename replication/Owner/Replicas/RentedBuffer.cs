using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Bytes from the pool, which go back when their holder releases them.</summary>
internal sealed class RentedBuffer : IPayloadLender
{
    private readonly byte[] _buffer;

    public RentedBuffer(int length)
    {
        _buffer = PayloadBuffers.Rent(length);
        Bytes = _buffer.AsMemory(0, length);
    }

    public Memory<byte> Bytes { get; }

    /// <summary>To be released once.</summary>
    public LentPayload Payload => new(Bytes, this);

    public void PayloadReleased() => PayloadBuffers.Return(_buffer);
}
