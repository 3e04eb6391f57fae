using Microsoft.Extensions.Logging;

namespace Gateway.Machines.Etcd;

/// <summary>
/// Stops the machines that a last machine has given up, if they come back and have a majority. They trust only the old authority, so it
/// calls with the certificate that <c>recover</c> has set aside.
/// </summary>
/// <remarks>Has its own loop.</remarks>
internal sealed class AbandonedEtcd : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly EtcdSurveyor _surveyor;
    private readonly BackgroundLoop _loop;

    /// <param name="site">This machine as it was in the old cluster.</param>
    /// <param name="ends">When it stops looking.</param>
    public AbandonedEtcd(EtcdSite site, DateTimeOffset ends, ILogger logger)
    {
        _surveyor = new EtcdSurveyor(site);
        var deposition = new Deposition(site, _surveyor, logger);
        _loop = new BackgroundLoop("look for the machines that a recovery has given up", site.Loops, logger);
        _loop.Start(async stop =>
        {
            if (site.Time.GetUtcNow() >= ends || !site.Directory.IsMember) return BackgroundLoop.Finished;

            await Task.WhenAll(site.Identity.Peers.Select(peer => deposition.RunAsync(EtcdSite.ClientUrlOf(peer), stop)));
            return Period;
        });
    }

    /// <summary>Null if the directory has no readable identity.</summary>
    /// <param name="aside">Has the directory <c>machine</c> of the old cluster.</param>
    public static AbandonedEtcd? Watch(string aside, BackgroundLoops loops)
    {
        var directory = new MachineDirectory(aside);
        try
        {
            var ends = Directory.GetLastWriteTimeUtc(aside) + EtcdUpkeep.FormerWatch;
            return directory.ReadIdentity() is { } identity ? new(new EtcdSite(directory, identity, loops), ends, loops.Logger) : null;
        }
        catch (StartException error)
        {
            Log.UpkeepFailed(loops.Logger, "stop a replaced", error.Message);
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        _surveyor.Dispose();
    }
}
