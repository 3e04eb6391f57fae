namespace Gateway.Replication.Slices;

/// <summary>Space for the slices of one node, beyond its reserve.</summary>
/// <param name="SharedBytes">On the file system, shared with all its other users. Negative if so much of the reserve is missing.</param>
/// <param name="OwnBytes">In the open segment, reserved for this node.</param>
public sealed record SliceSpace(long SharedBytes, long OwnBytes)
{
    public long AvailableBytes => Math.Max(0, SharedBytes) + OwnBytes;
}
