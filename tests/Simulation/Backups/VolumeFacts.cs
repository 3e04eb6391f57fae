using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Simulation.Backups;

/// <summary>What any copy of the volume has ever had. Restores are compared with it.</summary>
internal sealed class VolumeFacts
{
    public Dictionary<AppliedPosition, RowSum> Rows { get; } = [];

    public Dictionary<SliceRef, byte[]> Content { get; } = [];

    /// <summary>The slices of the files in each snapshot, by its name.</summary>
    public Dictionary<string, List<SliceRef>> Snapshots { get; } = [];

    /// <summary>The nodes have no intact copy of these.</summary>
    public HashSet<SliceRef> Lost { get; } = [];
}
