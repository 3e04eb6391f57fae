using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Members;
using Gateway.Replication.Control;

namespace Gateway.Hosting.Nodes;

/// <summary>Adds and removes the disks of a member. It changes the machine's record, which <see cref="MachineUpdates"/> follows.</summary>
internal sealed class MemberDisks(
    MachineDirectory directory, MachineUpdates updates, MachineAuthority authority, IControlPlane control, TimeProvider time)
    : IMachineDisks
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(50);

    private readonly MachineRecords _machines = new(control);

    public IReadOnlyList<MachineNode> Nodes => Own.Nodes;

    private MachineRecord Own => updates.Identity.Own;

    public int? PortOf(MachineNode node) => Own.Ports.Node(node.Slot);

    public async Task<MachineNode> AddAsync(MachineNode node, CancellationToken cancellation)
    {
        if (Own.State != MachineState.Member) throw new StartException($"{Own.Name} is joining its cluster, or being removed");
        if (Own.Ports.Node(node.Slot) > ushort.MaxValue) throw new StartException("no port is left for another node");

        MachinePlace.Use.Try(Own.EndPoint(Own.Ports.Node(node.Slot)), SocketType.Stream);
        var all = await _machines.ListAsync(cancellation);
        var recorded = all.Where(machine => machine.Key == Own.Key).SelectMany(machine => machine.Nodes);
        node = recorded.FirstOrDefault(begun => begun == node with { Name = begun.Name })
            ?? node with { Name = await VolumeNodes.ChooseNameAsync(control, Own.Name, all, cancellation) };
        await IssueAsync(Own with { Nodes = [.. Own.Nodes, node] }, cancellation);
        await ChangeAsync(nodes => nodes.Union([node]), cancellation);
        await WaitAsync(() => Nodes.Contains(node), cancellation);
        return node;
    }

    // The record first: while it lists the node, a volume that no longer declines the node would take it again.
    public async Task RemoveAsync(MachineNode node, CancellationToken cancellation)
    {
        await ChangeAsync(nodes => nodes.Except([node]), cancellation);
        await WaitAsync(() => !Nodes.Contains(node), cancellation);
        await new NodeDisposal(control).ForgetAsync(node.Name, cancellation);
    }

    private async Task IssueAsync(MachineRecord machine, CancellationToken cancellation)
    {
        var files = new CertificateFiles(directory);
        using var key = files.LoadOrCreateKey();
        var issued = await new CertificateRecords(control).Issued(machine.Key).ChangeAsync(
            earlier => authority.Issue(machine, new PublicKey(key), earlier, time.GetUtcNow()), cancellation);
        files.Install(issued!, machine.Key, time.GetUtcNow());
    }

    private Task<MachineRecord?> ChangeAsync(
        Func<IEnumerable<MachineNode>, IEnumerable<MachineNode>> change, CancellationToken cancellation) => _machines.ChangeAsync(
        Own.Name, found => found.Key == Own.Key ? found with { Nodes = [.. change(found.Nodes)] } : found, cancellation);

    private async Task WaitAsync(Func<bool> isDone, CancellationToken cancellation)
    {
        for (var began = time.GetTimestamp(); !isDone(); await Task.Delay(LookAgain, time, cancellation))
        {
            if (time.GetElapsedTime(began) > Patience)
                throw new OperationException(ErrorCode.Unavailable, "the change is recorded, but not carried out yet", "see the log");
        }
    }
}
