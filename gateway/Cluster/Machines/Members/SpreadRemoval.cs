using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Decides whether a spread volume can do without a machine.</summary>
internal static class SpreadRemoval
{
    /// <summary>
    /// True for a lost node that only trays still name, because too few nodes are left to rebuild its shards. They do so until another node
    /// joins, and its machine need not wait for that.
    /// </summary>
    public static bool IsWrittenOff(VolumeRecord volume, string node) =>
        volume.Layout is { } layout && layout.Find(node) is { State: StorageState.Lost }
        && volume.AllMembers().Concat(volume.WantedMembers ?? []).All(member => member.NodeId != node)
        && layout.Nodes.Count(other => other.State == StorageState.Active) < layout.FindWidest().Width;

    /// <summary>Returns the record that the volume would have afterwards.</summary>
    /// <param name="leaving">The view in which the machine is leaving.</param>
    /// <exception cref="OperationException">The other machines are too few or too full.</exception>
    public static VolumeRecord Plan(MachineSurvey survey, MachineRecord machine, MachineView leaving, string volume)
    {
        var layout = survey.View.Volumes[volume].Layout!;
        var left = layout.Nodes.Where(node => node.State == StorageState.Active)
            .Where(node => leaving.MachineOf(node.Name) is not { State: MachineState.Leaving }).ToList();
        if (layout.FindWidest() is var widest && left.Count < widest.Width)
        {
            // A dead machine protects nothing. But no rebuild will prove that the others can do without it, so the owner must say so.
            if (survey.IsUp(machine))
            {
                throw MachineChecks.Refuse(
                    machine,
                    $"protection {widest} of volume {volume} needs {widest.Width} nodes, and {left.Count} would be left",
                    "add a machine first, or lower it with nasgate volume set");
            }

            if (survey.OwnerReportOf(volume)?.Layout is not { IsCurrent: true, Survives: >= 0 })
            {
                throw MachineChecks.Refuse(
                    machine, $"the machines that run may not have all content of volume {volume}",
                    "start the machines that are offline; if content is permanently lost, install them again, and join with --accept-loss");
            }
        }

        var stored = survey.OwnerReportOf(volume)?.Layout?.Nodes.ToLookup(node => survey.View.MachineOf(node.Id) == machine);
        if (survey.IsUp(machine) && stored?[true].Sum(node => node.UsedBytes) > stored?[false].Sum(node => node.FreeBytes))
            throw MachineChecks.Refuse(machine, $"the others have no space for its part of volume {volume}", "add a machine first");

        // The owner chooses the voters. For the outlook, any nodes that are apart will do.
        var voters = left.DistinctBy(node => node.Location).Union(left).Take(layout.Voters).Select(node => new VolumeMember(node.Name, 0));
        var record = survey.View.Volumes[volume].Unchanged();
        return record with { Members = [.. voters], WantedMembers = null, Layout = layout with { Nodes = left } };
    }
}
