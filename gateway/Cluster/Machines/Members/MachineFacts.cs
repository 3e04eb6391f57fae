using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Failures;
using Gateway.Cluster.Reports;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Turns a survey into the facts for <see cref="FailureRule"/>.</summary>
internal sealed class MachineFacts(MachineSurvey survey)
{
    private readonly List<MachineRecord> _running =
        [.. survey.View.Machines.Where(machine => machine.State != MachineState.Joining && survey.IsUp(machine))];

    /// <summary>The running machines that have a gateway.</summary>
    public IEnumerable<MachineRecord> Gateways => _running.Where(machine => !machine.Witness);

    public ClusterFacts Read()
    {
        var voters = survey.Etcd.Places.Where(place => place.Role == EtcdRole.Voter).ToList();
        var working = _running.Where(machine => survey.Etcd is { HasQuorum: true, IsFull: false } && HasDataDisk(machine))
            .Select(machine => machine.Name).Except(survey.Etcd.Behind)
            .Intersect(voters.Where(voter => voter.IsHealthy).Select(voter => voter.Machine));
        var volumes = survey.View.Volumes.OrderBy(volume => volume.Key, StringComparer.Ordinal);
        return new ClusterFacts([.. _running.Select(machine => machine.Name)], [.. volumes.Select(one => Read(one.Key, one.Value))])
        {
            Etcd = new EtcdFacts(voters.Count, [.. working]),
        };
    }

    /// <summary>Why the machine's gateway could not serve the volume now, as a text that follows its name; null if it could.</summary>
    public string? FindObstacle(MachineRecord machine, string volume)
    {
        var view = ViewOf(machine, volume);
        if (view?.Obstacle is { } obstacle) return obstacle;
        if (survey.OwnerReportOf(volume)?.Gateway == machine.Name) return null;
        if (!HasDataDisk(machine)) return "may be unable to use its data disk";
        if (survey.Gateways is null) return null;
        if (!survey.Gateways.TryGetValue(machine.Name, out var status)) return "does not respond";

        return status.Certificates.Any(own => own is { Role: "gateway", State: not ("valid" or "ending") }) ? "has no valid certificate"
            : view is { Role: "standby" or "owner", BehindEntries: <= VolumeReport.BehindEntriesMax } ? null
            : "is not ready to take over yet";
    }

    /// <summary>The nodes from which the machine's gateway gets no replies.</summary>
    private IReadOnlyList<string> FindUnreached(MachineRecord machine, string volume) =>
        [.. ViewOf(machine, volume)?.Nodes.Where(node => !node.IsReached()).Select(node => node.Id) ?? []];

    private VolumeReport? ViewOf(MachineRecord machine, string volume) =>
        survey.Gateways?.GetValueOrDefault(machine.Name)?.Volumes.FirstOrDefault(view => view.Name == volume);

    // The rows of its gateway and its member of etcd are on the disk of its first nodes. Both may still answer while that disk hangs.
    private bool HasDataDisk(MachineRecord machine) => survey.FailedDisksOf(machine).All(disk => disk.IsAdded) && survey.NodesOf(machine)
        .Where(node => machine.FirstNodes.Any(first => first.Name == node.Id)).All(node => node.State is "up" or "full" or "limbo");

    // A node whose disk hangs answers until it has something to write.
    private bool HasDisk(CopyFacts copy)
    {
        if (survey.View.MachineOf(copy.Node) is not { } machine) return true;

        var path = machine.Nodes.First(node => node.Name == copy.Node).Disk;
        return !survey.FailedDisksOf(machine).Any(disk => disk.IsAdded ? disk.Path == path : path is null);
    }

    private VolumeFacts Read(string volume, VolumeRecord record)
    {
        var report = survey.OwnerReportOf(volume);
        var facts = report is null
            ? VolumeFacts.Assume(volume, record, survey.UpNodesOf(volume), MachineOf)
            : VolumeFacts.Of(record, report, MachineOf);
        var able = Gateways.Where(machine => FindObstacle(machine, volume) is null).ToList();
        return facts with
        {
            // An owner without its lease has lost its majority, whatever the states of the nodes say.
            Copies = report is null or { State: "serving" } ? [.. facts.Copies.Where(HasDisk)] : [],
            Owner = able.Find(machine => machine.Name == report?.Gateway)?.Name,
            Standbys = [.. Gateways.Select(one => new StandbyFacts(one.Name, FindUnreached(one, volume), able.Contains(one)))],
        };
    }

    private string MachineOf(string node) => survey.View.MachineOf(node)?.Name ?? "";
}
