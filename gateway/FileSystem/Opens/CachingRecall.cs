namespace Gateway.FileSystem.Opens;

/// <summary>
/// A protocol-neutral demand to give up caching rights. SMB sends it as an oplock break (MS-SMB2 3.3.4.6) or a lease break
/// (MS-SMB2 3.3.4.7).
/// </summary>
/// <param name="Open">The open whose holder receives the recall. For a lease, one of its opens: a connected one if there is any.</param>
/// <param name="From">What the client may cache until now.</param>
/// <param name="To">The most that it may cache afterwards.</param>
/// <param name="NeedsAcknowledgement">
/// True if the caching lasts until the client acknowledges, closes its opens, or lets <see cref="OpenTableOptions.BreakTimeout"/>
/// expire. Otherwise it has ended already.
/// </param>
public readonly record struct CachingRecall(Open Open, LeaseState From, LeaseState To, bool NeedsAcknowledgement)
{
    /// <summary>The lease that is broken. Null for the oplock of a single open.</summary>
    public Lease? Lease => Open.Caching.Lease;

    /// <summary>The epoch of the lease after this recall.</summary>
    public ushort Epoch { get; init; }
}
