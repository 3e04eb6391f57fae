using Gateway.Cluster.Machines.Members;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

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
    /// <param name="patience">How long the presence of a stopped machine may stay.</param>
    public AbandonedEtcd(EtcdSite site, DateTimeOffset ends, TimeSpan patience, ILogger logger)
    {
        _surveyor = new EtcdSurveyor(site);
        var deposition = new Deposition(site, _surveyor, patience, logger);
        _loop = new BackgroundLoop("look for the machines that a recovery has given up", site.Loops, logger);
        _loop.Start(async stop =>
        {
            if (site.Time.GetUtcNow() >= ends || !site.Directory.IsMember) return BackgroundLoop.Finished;

            if (await deposition.RunAsync([.. site.Identity.Peers.Select(EtcdSite.ClientUrlOf)], stop) is not { } outcome) return Period;

            End(site.Directory, outcome, logger);
            return BackgroundLoop.Finished;
        });
    }

    /// <summary>Null if the directory has no readable identity, the watch has ended, or the machine is back in that cluster.</summary>
    /// <param name="aside">Has the directory <c>machine</c> of the old cluster.</param>
    /// <param name="current">The directory that the machine uses now.</param>
    public static AbandonedEtcd? Watch(string aside, MachineDirectory current, BackgroundLoops loops)
    {
        var directory = new MachineDirectory(aside);
        if (File.Exists(EndFileOf(directory))) return null;
        try
        {
            // With the same key, the recovery was undone. The watch would stop this machine's own etcd before its presence is there.
            if (directory.ReadIdentity() is not { } identity || identity.Own.Key == current.ReadIdentity()?.Own.Key) return null;

            var ends = Directory.GetLastWriteTimeUtc(aside) + EtcdUpkeep.FormerWatch;
            return new(new EtcdSite(directory, identity, loops), ends, MachinePresence.ExpiryMax, loops.Logger);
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

    // Beside the directory machine, so that it does not go with that if an administrator copies it back.
    private static string EndFileOf(MachineDirectory aside) => Path.Combine(aside.DataDirectory, "watch-ended");

    // For good: a later look could fall into a restart of this machine's original, and stop a cluster that works.
    private static void End(MachineDirectory aside, string outcome, ILogger logger)
    {
        Log.WatchEnded(logger, outcome);
        try
        {
            aside.Replace(EndFileOf(aside), $"The cluster from before the recovery is no longer looked for: {outcome}.\n");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.WatchEndNotSaved(logger, aside.DataDirectory, error.Message);
        }
    }
}
