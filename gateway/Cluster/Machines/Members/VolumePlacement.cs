using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Carries out <see cref="PlacementRule"/>, and frees the nodes that it has left unused.</summary>
/// <remarks>The known view only says when to look. Every action is decided again on the present records.</remarks>
internal sealed class VolumePlacement(IControlPlane control, ILogger logger)
{
    /// <summary>Whether a node in this state counts for a majority.</summary>
    public static bool IsUp(string state) => state is "up" or "full";

    /// <exception cref="ControlPlaneException">It is unknown whether a change was begun.</exception>
    public async Task PlaceAsync(string volume, OwnedVolume owned, MachineView known, CancellationToken cancellation)
    {
        var up = owned.Status.Nodes.Where(node => IsUp(node.State)).Select(node => node.Node).ToHashSet();
        if (owned.Record.Layout is not null) await SpreadAsync(volume, owned, known, up, cancellation);
        if (!Acts(new PlacementRule(known, up).Next(owned.Record))) return;

        var record = owned.Record;
        var step = new PlacementRule(await MachineView.ReadAsync(control, cancellation), up).Next(record);
        if (!Acts(step)) return;

        var request = new MemberRequest
        {
            Automatic = new AutomaticChange(record.ConfigGeneration, step.Members),
            Cancels = step.Action == PlacementAction.Cancel,
        };
        if (await owned.ChangeMembersAsync(request, cancellation) is { } refusal) Log.PlacementRefused(logger, volume, refusal.Message);
        else if (request.Cancels) Log.PlacementCancelled(logger, volume, step.Reason);
        else Log.PlacementBegun(logger, volume, step.Members.Select(member => member.NodeId));
    }

    /// <summary>Takes the surplus nodes out of the machine's record, which makes the machine delete them.</summary>
    /// <exception cref="ControlPlaneException">Some of them may be left.</exception>
    public async Task DropSurplusAsync(string machine, MachineView known, CancellationToken cancellation)
    {
        if (SurplusOf(known).Count == 0) return;

        foreach (var node in SurplusOf(await MachineView.ReadAsync(control, cancellation)))
        {
            // The record is changed last, because it is what brings an interrupted attempt back here.
            await new NodeDisposal(control).ForgetAsync(node.Name, cancellation);
            await new MachineRecords(control).ChangeAsync(
                machine, record => record with { Nodes = [.. record.Nodes.Where(other => other != node)] }, cancellation);
            Log.NodeDropped(logger, node.Name);
        }

        IReadOnlyList<MachineNode> SurplusOf(MachineView view) =>
            view.Find(machine) is { State: MachineState.Member } own ? view.SurplusOf(own) : [];
    }

    private static bool Acts(PlacementStep step) => step.Action is PlacementAction.Change or PlacementAction.Cancel;

    private async Task SpreadAsync(string volume, OwnedVolume owned, MachineView known, HashSet<string> up, CancellationToken cancellation)
    {
        if (SpreadRule.Next(known, owned.Record, up) is null) return;
        if (SpreadRule.Next(await MachineView.ReadAsync(control, cancellation), owned.Record, up) is not { } request) return;

        if (await owned.ChangeLayoutAsync(request, cancellation) is { } refusal) Log.PlacementRefused(logger, volume, refusal.Message);
    }
}
