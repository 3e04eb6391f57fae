using Gateway.Cluster.Machines.Disks;

namespace Gateway.Cluster.Machines;

/// <summary>The value of a presence. Earlier versions write none of the members.</summary>
/// <param name="Turn">How often the run has found another presence in the place of its own.</param>
/// <param name="Twin">Where it has seen a copy of its machine.</param>
/// <param name="Disks">Those that it cannot use.</param>
internal sealed record PresenceRecord(
    long Run = 0, long Started = 0, long Turn = 0, string? Twin = null, IReadOnlyList<FailedDisk>? Disks = null);
