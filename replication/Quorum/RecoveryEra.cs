namespace Gateway.Replication.Quorum;

/// <summary>
/// A forced recovery continues a volume without a majority of its members. It begins an era: epoch and generation jump to the next
/// multiple of <see cref="Step"/>. So every copy shows by its generation whether it belongs to the history that was given up
/// (quorum-protocol.md §8.7).
/// </summary>
public static class RecoveryEra
{
    /// <summary>More changes of the members than a volume has in its life.</summary>
    public const ulong Step = 1_000_000;

    /// <summary>The first epoch and generation of the next era.</summary>
    /// <param name="highest">The highest known epoch or generation.</param>
    public static ulong Next(ulong highest) => StartOf(highest) + Step;

    /// <summary>The first epoch and generation of a generation's era; 0 if no recovery was forced before it.</summary>
    public static ulong StartOf(ulong generation) => generation / Step * Step;

    /// <summary>True for an epoch or generation from before the record's era. 0 stands for none, and is not.</summary>
    public static bool IsBefore(ulong number, VolumeRecord record) => number != 0 && number < StartOf(record.ConfigGeneration);
}
