using Gateway.Network.Sockets;
using Gateway.Replication.Wire;

namespace Gateway.Smb;

/// <summary>
/// The memory of a message whose data is being sent to the nodes. It returns to the pool when both the request and the slowest node are
/// done with it, so a WRITE is not copied between its message and the slice.
/// </summary>
/// <remarks>
/// Threading: any. Bounds: memory that nodes hold after the request has ended counts towards their allowed lag
/// (<see cref="Replication.Owner.ReplicationOptions.StragglerBytesMax"/>).
/// </remarks>
internal sealed class LentMessage(byte[] buffer, TransferBuffers buffers) : IPayloadSource, IPayloadLender
{
    private int _users = 1;

    public LentPayload Lend(ReadOnlyMemory<byte> bytes)
    {
        Interlocked.Increment(ref _users);
        return new LentPayload(bytes, this);
    }

    /// <summary>Called by the request, and by each reader.</summary>
    public void PayloadReleased()
    {
        if (Interlocked.Decrement(ref _users) == 0) buffers.Return(buffer);
    }
}
