using System.Security.Cryptography.X509Certificates;

namespace Gateway.Machines.Joining;

/// <summary>
/// Asks the other machines whether this one was removed. A machine that was removed while it was offline cannot read that in the control
/// plane, because etcd refuses its certificate.
/// </summary>
internal sealed class RemovalInquiry : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>One answer is enough, and not all of three are usually down.</summary>
    private const int AskedMax = 3;

    private readonly X509Certificate2 _authority;
    private readonly BackgroundLoop _loop;

    /// <param name="identity">Returns the identity as it is now.</param>
    /// <param name="authority">Its certificate in PEM.</param>
    /// <param name="removed">Called once if a machine says so.</param>
    public RemovalInquiry(Func<MachineIdentity> identity, string authority, Action removed, BackgroundLoops loops)
    {
        _authority = X509Certificate2.CreateFromPem(authority);
        _loop = new BackgroundLoop("ask whether this machine was removed", loops, loops.Logger);
        _loop.Start(async stop =>
        {
            if (!await IsRemovedAsync(identity(), stop)) return Interval;

            removed();
            return BackgroundLoop.Finished;
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        _authority.Dispose();
    }

    private async Task<bool> IsRemovedAsync(MachineIdentity identity, CancellationToken stop)
    {
        foreach (var peer in identity.Peers.Where(peer => !peer.Witness).Take(AskedMax))
        {
            using var client = new JoinClient(peer.EndPoint(peer.Ports.Join), identity.Address, _authority);
            try
            {
                return await client.IsRevokedAsync(identity.Own.Key, stop);
            }
            catch (OperationException)
            {
                // That machine is offline, which the status reports.
            }
        }

        return false;
    }
}
