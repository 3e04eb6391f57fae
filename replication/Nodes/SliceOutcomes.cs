using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Nodes;

/// <summary>Translates outcomes of the store into those of the link protocol.</summary>
internal static class SliceOutcomes
{
    public static NodeOutcome ToWire(SliceOutcome outcome) => outcome switch
    {
        SliceOutcome.Ok => NodeOutcome.Ok,
        SliceOutcome.NoSpace => NodeOutcome.NoSpace,
        SliceOutcome.Damaged => NodeOutcome.Damaged,
        SliceOutcome.Absent => NodeOutcome.Absent,
        _ => NodeOutcome.Failed,
    };
}
