using Gateway.Cluster;
using Gateway.Machines.Members;
using Gateway.Replication.Control;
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

    private readonly EtcdSite _site;
    private readonly EtcdSurveyor _surveyor;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;

    /// <param name="site">This machine as it was in the old cluster.</param>
    /// <param name="ends">When it stops looking.</param>
    public AbandonedEtcd(EtcdSite site, DateTimeOffset ends, ILogger logger)
    {
        (_site, _surveyor, _logger) = (site, new EtcdSurveyor(site), logger);
        _loop = new BackgroundLoop("look for the machines that a recovery has given up", site.Loops, logger);
        _loop.Start(async stop =>
        {
            if (site.Time.GetUtcNow() >= ends || !site.Directory.IsMember) return BackgroundLoop.Finished;

            await Task.WhenAll(site.Identity.Peers.Select(peer => DeposeAsync(EtcdSite.ClientUrlOf(peer), stop)));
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

    private async Task DeposeAsync(string url, CancellationToken stop)
    {
        if (await _surveyor.StatusAsync(url, stop) is not { IsLearner: false }) return;
        try
        {
            // If the machine is alive there, or is no member, this is the recovery of a copy, or that cluster has gone on without it.
            var (values, notes) = (_surveyor.At(url).ValuesOf(_site.Identity.Cluster), _surveyor.At(url).ValuesOf(EtcdSite.NotesId));
            var own = await new MachineRecords(values).FindAsync(_site.Name, stop);
            if (own is not { State: MachineState.Member } || own.Key != _site.Identity.Own.Key) return;
            if (await MachinePresence.OutlastsAsync(values, _site.Name, MachinePresence.ExpiryMax, _site.Time, stop)) return;

            var generation = (await EtcdNotes.ReadAsync(notes, stop)).Generation + 1;
            var successor = new EtcdMemory(generation, [new KnownMachine(_site.Name, _site.ClientUrl, EtcdRole.Voter)]);
            var json = ClusterJson.Write(successor, EtcdJson.Default.EtcdMemory);
            if (await notes.CompareAndSetAsync(EtcdNotes.SuccessorKey, 0, json, stop) is not null) Log.Deposed(_logger, url);
        }
        catch (ControlPlaneException error)
        {
            Log.StepPostponed(_logger, error.Message);
        }
    }
}
