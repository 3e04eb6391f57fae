namespace Gateway.Replication.Slices;

/// <summary>Room for the slices of one node, beyond its reserve.</summary>
/// <param name="SharedBytes">On the file system, for whoever takes it first.</param>
/// <param name="OwnBytes">In the segment that is open: nobody else gets it.</param>
public sealed record SliceSpace(long SharedBytes, long OwnBytes)
{
    public long AvailableBytes => SharedBytes + OwnBytes;
}
