using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The backup from which a volume was restored. It is the last source of a slice until heal has copied all of them.</summary>
public interface IRestoredContent
{
    /// <summary>Damaged only if the backup has answered and lacks the slice, or is no longer used. Any thread.</summary>
    /// <param name="isBulk">The following slices will be read too.</param>
    Task<(StoreOutcome Outcome, byte[]? Content)> ReadAsync(SliceRef slice, bool isBulk, CancellationToken cancellation);

    /// <summary>Those that the catalog of the backup does not list. Null if it does not answer. Any thread.</summary>
    Task<SliceRef[]?> FindLackingAsync(SliceRef[] slices, CancellationToken cancellation);
}
