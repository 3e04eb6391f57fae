namespace Gateway.Replication.Control;

/// <summary>
/// The few values that the processes of a cluster share: the control records of the volumes, presences, and users. It is used when
/// something changes, never during a file operation.
/// </summary>
/// <remarks>
/// Any thread. The interface is small enough for etcd: the version of a key is its ModRevision, a compare-and-set is one transaction,
/// and a presence is a lease. A failed call throws <see cref="ControlPlaneException"/>. A write may then have happened or not, so the
/// caller must read again. Safety never depends on a presence or on how new a view is. It depends on compare-and-set and on what the
/// nodes promised (quorum-protocol.md §2.1).
/// </remarks>
public interface IControlPlane
{
    /// <summary>The value of a key, or null. It is at least as new as any value that was returned to any caller before the call.</summary>
    ValueTask<ControlValue?> ReadAsync(string key, CancellationToken cancellation);

    /// <summary>All values whose keys begin with the prefix.</summary>
    ValueTask<ControlView> ListAsync(string prefix, CancellationToken cancellation);

    /// <summary>
    /// Sets the value if the key still has the expected version; 0 expects that it has no value. Durable when the call returns.
    /// </summary>
    /// <returns>The new value with its version; null when another process has changed the key first.</returns>
    ValueTask<ControlValue?> CompareAndSetAsync(
        string key, long expectedVersion, string json, CancellationToken cancellation);

    /// <summary>Removes the key if it still has the expected version. False when it does not, or has no value.</summary>
    ValueTask<bool> DeleteAsync(string key, long expectedVersion, CancellationToken cancellation);

    /// <summary>
    /// All values under the prefix: first as they are, then again after changes. Several changes may come together. Ends with
    /// <see cref="ControlPlaneException"/> when changes can no longer be seen. To continue, call this again.
    /// </summary>
    IAsyncEnumerable<ControlView> WatchAsync(string prefix, CancellationToken cancellation);

    /// <summary>
    /// Creates a presence: a value that disappears when this process no longer renews it. It tells others whom to ask and when to try, but
    /// gives no right.
    /// </summary>
    /// <param name="key">A key without a value.</param>
    /// <param name="json">The value.</param>
    /// <param name="timeToLive">
    /// How long it stays after the last renewal; whole seconds, at least 1. The control plane may let it live longer.
    /// </param>
    /// <returns>Null when the key has a value already: another process's, or that of a process that has just ended.</returns>
    ValueTask<IControlPresence?> AnnounceAsync(
        string key, string json, TimeSpan timeToLive, CancellationToken cancellation);
}

/// <summary>A presence. It renews itself until it is disposed, which removes the value at once.</summary>
public interface IControlPresence : IAsyncDisposable
{
    /// <summary>Completes when the value has disappeared, or may have disappeared by this process's clock.</summary>
    Task Lost { get; }

    /// <summary>Replaces the value. False when the presence was lost.</summary>
    ValueTask<bool> UpdateAsync(string json, CancellationToken cancellation);
}

/// <summary>A value as JSON text, with its version. Versions only grow, and a key never has the same one twice.</summary>
public sealed record ControlValue(long Version, string Json);

/// <summary>All values under a prefix at one moment, by their whole keys in ordinal order.</summary>
public sealed record ControlView(IReadOnlyDictionary<string, ControlValue> Values);

/// <summary>The control plane did not answer, refused, or its storage failed.</summary>
public sealed class ControlPlaneException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>It has answered, and would give the same answer again: it is full, or this process may not write.</summary>
    public bool IsRefusal { get; init; }
}
