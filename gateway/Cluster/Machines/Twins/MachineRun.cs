using System.Security.Cryptography;

namespace Gateway.Cluster.Machines.Twins;

/// <summary>One start of a machine's process. Unlike everything on its disk, it is not copied with the machine.</summary>
/// <param name="Id">Random, and not 0.</param>
/// <param name="StartedMilliseconds">Since 1970. It orders two runs that are in the same state.</param>
internal readonly record struct MachineRun(long Id, long StartedMilliseconds)
{
    public static MachineRun Begin(TimeProvider time) =>
        new(BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) | 1, time.GetUtcNow().ToUnixTimeMilliseconds());

    public bool IsBefore(MachineRun other) => (StartedMilliseconds, Id).CompareTo((other.StartedMilliseconds, other.Id)) < 0;
}

/// <summary>A run only goes forward through these.</summary>
internal enum RunState : byte
{
    /// <summary>It looks for a twin, and has done nothing else.</summary>
    Starting,

    Running,

    /// <summary>It has yielded to a twin.</summary>
    Held,
}
