using Gateway.Cluster;
using Gateway.Machines.Members;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Machines.Etcd;

/// <summary>Tells an <see cref="AbandonedEtcd"/> that it has a successor, which makes its machines set their members aside.</summary>
/// <param name="site">This machine as it was in the old cluster.</param>
internal sealed class Deposition(EtcdSite site, EtcdSurveyor surveyor, ILogger logger)
{
    /// <summary>Does nothing unless the member at this client URL has a leader.</summary>
    public async Task RunAsync(string url, CancellationToken stop)
    {
        if (await surveyor.StatusAsync(url, stop) is not { IsLearner: false }) return;
        try
        {
            // If the machine is alive there, or is no member, this is the recovery of a copy, or that cluster has gone on without it.
            var (values, notes) = (surveyor.At(url).ValuesOf(site.Identity.Cluster), surveyor.At(url).ValuesOf(EtcdSite.NotesId));
            var own = await new MachineRecords(values).FindAsync(site.Name, stop);
            if (own is not { State: MachineState.Member } || own.Key != site.Identity.Own.Key) return;
            if (await MachinePresence.OutlastsAsync(values, site.Name, MachinePresence.ExpiryMax, site.Time, stop)) return;

            var generation = (await EtcdNotes.ReadAsync(notes, stop)).Generation + 1;
            var successor = new EtcdMemory(generation, [new KnownMachine(site.Name, site.ClientUrl, EtcdRole.Voter)]);
            var json = ClusterJson.Write(successor, EtcdJson.Default.EtcdMemory);
            if (await notes.CompareAndSetAsync(EtcdNotes.SuccessorKey, 0, json, stop) is not null) Log.Deposed(logger, url);
        }
        catch (ControlPlaneException error)
        {
            Log.StepPostponed(logger, error.Message);
        }
    }
}
