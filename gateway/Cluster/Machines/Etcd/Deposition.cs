using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>Tells an <see cref="AbandonedEtcd"/> that it has a successor, which makes its machines set their members aside.</summary>
/// <param name="site">This machine as it was in the old cluster.</param>
/// <param name="patience">How long the presence of a stopped machine may stay.</param>
internal sealed class Deposition(EtcdSite site, EtcdSurveyor surveyor, TimeSpan patience, ILogger logger)
{
    /// <summary>Returns why nothing will ever be left to do. Null while none of the members at these client URLs has a majority.</summary>
    public async Task<string?> RunAsync(IReadOnlyList<string> urls, CancellationToken stop)
    {
        var statuses = await Task.WhenAll(urls.Select(url => surveyor.StatusAsync(url, stop)));

        // One at a time, so that nothing is written after one of them has shown that the cluster must be spared.
        foreach (var url in urls.Where((_, at) => statuses[at] is { IsLearner: false }))
        {
            try
            {
                if (await DecideAsync(url, stop) is { } outcome) return outcome;
            }
            catch (ControlPlaneException error)
            {
                Log.StepPostponed(logger, error.Message);
            }
        }

        return null;
    }

    private async Task<string?> DecideAsync(string url, CancellationToken stop)
    {
        var (values, notes) = (surveyor.At(url).ValuesOf(site.Identity.Cluster), surveyor.At(url).ValuesOf(EtcdSite.NotesId));
        var machines = await new MachineRecords(values).ListAsync(stop);

        // Without any machine, the control plane is being restored.
        if (machines.Count == 0) return null;
        if (!machines.Any(one => one.Key == site.Identity.Own.Key && one.State == MachineState.Member))
            return "it has gone on without this machine";
        if (await MachinePresence.OutlastsAsync(values, site.Name, patience, site.Time, stop))
            return $"{site.Name} runs there, so this machine is a copy";

        // They remember each other, so that they find an etcd that one of them founds again.
        var known = machines.Select(one => new KnownMachine(
            one.Name, EtcdSite.ClientUrlOf(one), one.Name == site.Name ? EtcdRole.Voter : EtcdRole.Client));
        var successor = new EtcdMemory((await EtcdNotes.ReadAsync(notes, stop)).Generation + 1, [.. known]);
        var json = ClusterJson.Write(successor, EtcdJson.Default.EtcdMemory);
        if (await notes.CompareAndSetAsync(EtcdNotes.SuccessorKey, 0, json, stop) is not null) Log.Deposed(logger, url);

        // The note stays. An etcd that runs there later was founded by an administrator.
        return "it has been told to stop";
    }
}
