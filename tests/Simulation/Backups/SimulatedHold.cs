using Gateway.Replication.Backups;
using Gateway.Replication.Slices;

namespace Gateway.Simulation.Backups;

/// <summary>Keeps no more than its contract demands.</summary>
internal sealed class SimulatedHold(SimulatedVolume volume) : ISliceHold
{
    private readonly HashSet<SliceId> _recent = [];
    private readonly HashSet<SliceId> _unsent = [];

    public bool IsLost { get; set; }

    public void Add(SliceId slice) => _recent.Add(slice);

    public bool Keeps(SliceId slice) => !IsLost && (_recent.Contains(slice) || _unsent.Contains(slice));

    public void Narrow(Func<SliceId, SliceRef?> findUnsent)
    {
        _unsent.UnionWith(_recent.Where(slice => findUnsent(slice) is not null));
        _recent.Clear();
    }

    public void Release(SliceId slice)
    {
        _recent.Remove(slice);
        _unsent.Remove(slice);
    }

    public void Dispose() => volume.Holds.Remove(this);
}
