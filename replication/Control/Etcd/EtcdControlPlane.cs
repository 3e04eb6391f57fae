using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// A control plane for any number of processes. Its values are keys of etcd, under a prefix for each cluster, so that one etcd
/// may serve several clusters.
/// </summary>
/// <remarks>
/// Any thread. Reads are linearizable. A version is a ModRevision. It grows with every change of any key. But an etcd that was restored
/// from a backup continues from the backup's revision.
/// </remarks>
public sealed class EtcdControlPlane : IControlPlane, IDisposable
{
    private readonly EtcdClient _client;
    private readonly EtcdStore _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <param name="options">Where etcd is. The constructor does not connect to it.</param>
    /// <param name="cluster">The cluster that the values belong to.</param>
    /// <param name="time">For time limits; its timestamps must continue while the machine sleeps.</param>
    /// <param name="logger">For failures of members, watches and presences.</param>
    /// <exception cref="ControlPlaneException">A certificate or key cannot be read.</exception>
    public EtcdControlPlane(EtcdOptions options, Guid cluster, TimeProvider time, ILogger logger)
        : this(new EtcdClient(options, time, logger), cluster, time, logger)
    {
    }

    internal EtcdControlPlane(EtcdClient client, Guid cluster, TimeProvider time, ILogger logger)
    {
        (_client, _time, _logger) = (client, time, logger);
        _store = new EtcdStore(client, RootOf(cluster));
    }

    /// <summary>What all keys of a cluster begin with in etcd.</summary>
    private static string RootOf(Guid cluster) => $"/nasgate/{cluster}/";

    /// <summary>The values of another cluster, over the same connections. It is valid until this object is disposed.</summary>
    public IControlPlane Beside(Guid cluster) => new EtcdControlPlane(_client, cluster, _time, _logger);

    /// <inheritdoc cref="EtcdClient.Use"/>
    public void Use(IReadOnlyList<Uri> endpoints) => _client.Use(endpoints);

    public async ValueTask<ControlValue?> ReadAsync(string key, CancellationToken cancellation)
    {
        var found = await _store.FindAsync(key, cancellation);
        return found is null ? null : EtcdStore.ValueOf(found);
    }

    public async ValueTask<ControlView> ListAsync(string prefix, CancellationToken cancellation) =>
        new((await _store.ListAsync(prefix, cancellation)).Values);

    public async ValueTask<ControlValue?> CompareAndSetAsync(
        string key, long expectedVersion, string json, CancellationToken cancellation)
    {
        var version = await _store.PutIfAtAsync(key, expectedVersion, json, cancellation);
        return version is { } written ? new ControlValue(written, json) : null;
    }

    // No value has version 0.
    public async ValueTask<bool> DeleteAsync(string key, long expectedVersion, CancellationToken cancellation) =>
        expectedVersion != 0 && await _store.DeleteIfAtAsync(key, expectedVersion, cancellation) is not null;

    public async IAsyncEnumerable<ControlView> WatchAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var watch = new EtcdWatch(_store, prefix, _time, _logger);
        while (true) yield return await watch.NextAsync(cancellation);
    }

    public async ValueTask<IControlPresence?> AnnounceAsync(
        string key, string json, TimeSpan timeToLive, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, TimeSpan.FromSeconds(1));
        return await EtcdPresence.TryMakeAsync(_store, key, json, timeToLive, _time, _logger, cancellation);
    }

    public void Dispose() => _store.Dispose();
}
