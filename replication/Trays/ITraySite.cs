using System.Collections.Immutable;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Trays;

/// <summary>The rows and nodes on which a <see cref="TrayMove"/> works. Two implementations: an owned volume, and the simulator.</summary>
internal interface ITraySite
{
    /// <summary>Completes when the row is committed and readers use it. Without shards, the row is deleted.</summary>
    Task CommitAsync(Tray tray, CancellationToken cancellation);

    /// <summary>The slices of a closed tray that an entry refers to, or still may.</summary>
    IReadOnlyList<SliceRef> FindNeeded(TrayId tray);

    /// <summary>The slices of which the shard's node has its part; null if it does not answer.</summary>
    Task<IReadOnlySet<SliceId>?> ListAsync(TrayId tray, Shard shard, CancellationToken cancellation);

    /// <summary>Reads each slice, and stores its parts in the shards. Failures show in the next list.</summary>
    Task FillAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation);

    /// <summary>Completes when no reader can still want a slice that was discarded before this call.</summary>
    Task WaitForReadersAsync(CancellationToken cancellation);

    /// <summary>May fail. The shard is then an orphan, and a comparison of the node's inventory finds it.</summary>
    Task DropAsync(TrayId tray, Shard shard, CancellationToken cancellation);
}
