using Gateway.Replication.Control.Etcd.Api;

namespace Gateway.Replication.Control.Etcd;

/// <summary>A lease of etcd. When it ends, etcd removes the values that are attached to it.</summary>
/// <remarks>Any thread. All calls throw <see cref="ControlPlaneException"/>.</remarks>
/// <param name="id">The id of the lease at etcd.</param>
/// <param name="life">How long the lease lives without a renewal, counted from the request for it.</param>
internal sealed class EtcdLease(EtcdClient client, long id, TimeSpan life)
{
    public long Id => id;

    public TimeSpan Life => life;

    /// <summary>Requests a lease. This may be repeated safely, because an unused lease expires.</summary>
    public static async Task<EtcdLease> GrantAsync(EtcdClient client, long seconds, CancellationToken cancellation)
    {
        var request = new LeaseGrantRequest { TTL = seconds };
        var lease = await client.AskAsync(
            (calls, options) => new Lease.LeaseClient(calls).LeaseGrantAsync(request, options).ResponseAsync,
            repeatable: true,
            cancellation);
        return new EtcdLease(client, lease.ID, TimeSpan.FromSeconds(lease.TTL));
    }

    /// <returns>How long the lease lives, counted from this request; zero when it has ended.</returns>
    public async Task<TimeSpan> RenewAsync(CancellationToken cancellation)
    {
        var request = new LeaseKeepAliveRequest { ID = id };
        var lease = await client.AskAsync(
            (calls, options) => new Lease.LeaseClient(calls).LeaseKeepAliveAsync(request, options).ResponseAsync,
            repeatable: true,
            cancellation);
        return TimeSpan.FromSeconds(lease.TTL);
    }

    public async Task RevokeAsync(CancellationToken cancellation)
    {
        var request = new LeaseRevokeRequest { ID = id };
        try
        {
            await client.AskAsync(
                (calls, options) => new Lease.LeaseClient(calls).LeaseRevokeAsync(request, options).ResponseAsync,
                repeatable: true,
                cancellation);
        }
        catch (ControlPlaneException error) when (error.InnerException is EtcdException { IsLeaseGone: true })
        {
            // It has expired, or another attempt of this call was faster.
        }
    }
}
