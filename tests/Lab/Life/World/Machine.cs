using Gateway.Lab.Scenarios;

namespace Gateway.Lab.Life.World;

/// <summary>The hardware of one machine of a <see cref="Site"/>.</summary>
internal sealed class Machine(int number, bool isWitness, LoopDisk disk, WallClock clock)
{
    public int Number => number;

    public string Name { get; } = LabMachines.NameOf(number);

    public bool IsWitness => isWitness;

    /// <summary>The disk of its data directory.</summary>
    public LoopDisk Disk { get; set; } = disk;

    public List<LoopDisk> AddedDisks { get; } = [];

    public IEnumerable<LoopDisk> Disks => [Disk, .. AddedDisks];

    public WallClock Clock => clock;

    public bool IsOn { get; set; }

    /// <summary>It is on, but has a fault for which nobody would run commands on it.</summary>
    public bool IsFaulty { get; set; }

    public override string ToString() => Name;
}
