using System.Text.Json.Serialization.Metadata;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>One key of the control plane, with the type of its value.</summary>
/// <remarks>Calls throw <see cref="ControlPlaneException"/>, or <see cref="StartException"/> if the value cannot be read.</remarks>
internal sealed class StoredRecord<T>(IControlPlane control, string key, JsonTypeInfo<T> type)
    where T : class
{
    public async Task<T?> FindAsync(CancellationToken cancellation) =>
        await control.ReadAsync(key, cancellation) is { } value ? ClusterJson.Read(key, value, type) : null;

    /// <param name="change">
    /// Gets the value, or null. Returns the new value, null to delete it, or its argument to change nothing. It is called again if the
    /// value was changed concurrently.
    /// </param>
    public async Task<T?> ChangeAsync(Func<T?, T?> change, CancellationToken cancellation)
    {
        while (true)
        {
            var value = await control.ReadAsync(key, cancellation);
            var before = value is null ? null : ClusterJson.Read(key, value, type);
            var after = change(before);
            var isStored = ReferenceEquals(after, before) || (after is null
                ? await control.DeleteAsync(key, value!.Version, cancellation)
                : await control.CompareAndSetAsync(key, value?.Version ?? 0, ClusterJson.Write(after, type), cancellation) is not null);
            if (isStored) return after;
        }
    }
}
