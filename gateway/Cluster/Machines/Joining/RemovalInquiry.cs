using System.Security.Cryptography.X509Certificates;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Asks the other machines whether this one was removed. A machine that was removed while it was offline cannot read that in the control
/// plane, because etcd refuses its certificate.
/// </summary>
internal sealed class RemovalInquiry : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>In one round. The others have their turn in the next.</summary>
    private const int AskedMax = 8;

    private readonly X509Certificate2 _authority;
    private readonly BackgroundLoop _loop;
    private int _round;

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

    // A no proves nothing. It may come from a machine that was removed too, and is as outdated as this one.
    private async Task<bool> IsRemovedAsync(MachineIdentity identity, CancellationToken stop)
    {
        var rounds = identity.Peers.Where(peer => !peer.Witness).Chunk(AskedMax).ToList();
        if (rounds.Count == 0) return false;

        using var answered = CancellationTokenSource.CreateLinkedTokenSource(stop);
        return (await Task.WhenAll(rounds[_round++ % rounds.Count].Select(AskAsync))).Contains(true);

        async Task<bool> AskAsync(MachineRecord peer)
        {
            using var client = new JoinClient(peer.EndPoint(peer.Ports.Join), identity.Address, _authority);
            try
            {
                if (!await client.IsRevokedAsync(identity.Own.Key, answered.Token)) return false;
            }
            catch (Exception error) when (error is OperationException or OperationCanceledException)
            {
                // That machine is offline, which the status reports, or its answer is no longer needed.
                return false;
            }

            await answered.CancelAsync();
            return true;
        }
    }
}
