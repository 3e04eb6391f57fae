using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Hosting;
using Gateway.Replication.Disks;
using Gateway.Replication.Owner.Spreading;

namespace Gateway.Administration.Operations.Machines;

/// <summary>Lists, adds, changes and removes the disks of this machine.</summary>
internal sealed class DiskOperations(GatewayParts gateway) : IDisposable
{
    private readonly SemaphoreSlim _changing = new(1);

    private string Data => gateway.Options.Process.DataDirectory;

    private IMachineDisks Disks => gateway.Disks ?? throw OperationException.Conflict(
        "this gateway has no nodes of its own", "start nasgate node on the disk, and add it with nasgate node add --for space");

    /// <summary>Empty if the gateway has no nodes of its own.</summary>
    public async Task<DiskList> ListAsync(CancellationToken cancellation)
    {
        if (gateway.Disks is not { } own) return new DiskList([]);

        await gateway.DiskWatch.CheckAsync(cancellation);
        return new([.. own.Nodes.GroupBy(node => node.Disk).Select(disk => Describe([.. disk]))]);
    }

    /// <summary>The spread volumes take the disk: those of this gateway at once, and the others within seconds.</summary>
    /// <returns>The new disk alone; nothing after a dry run.</returns>
    public async Task<DiskList> AddAsync(NewDisk disk, CancellationToken cancellation)
    {
        await _changing.WaitAsync(cancellation);
        try
        {
            var kind = ParseKind(disk.Kind ?? "auto");
            var node = new DiskChoice(Data).Choose(disk.Path, Disks.Nodes);
            if (disk.DryRun) return new DiskList([]);

            node = await StartAsync(node, kind, cancellation);
            await JoinAsync(node.Name, cancellation);
            return new DiskList([Describe([node])]);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <param name="name">A node on the disk.</param>
    public DiskList Set(string name, DiskChange change)
    {
        var kind = ParseKind(change.Kind);
        var named = Disks.Nodes.FirstOrDefault(own => own.Name == name) ?? throw OperationException.NotFound("disk", name);
        var nodes = Disks.Nodes.Where(node => node.Disk == named.Disk).ToList();
        if (Describe(nodes) is { State: not "up" } unusable) throw OperationException.Conflict($"{unusable.Path} is {unusable.State}");
        try
        {
            foreach (var node in nodes) DiskKinds.Override(DirectoryOf(node), kind);
            return new DiskList([Describe(nodes)]);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw OperationException.Conflict(error.Message);
        }
    }

    public async Task RemoveAsync(string name, CancellationToken cancellation)
    {
        await _changing.WaitAsync(cancellation);
        try
        {
            var node = Disks.Nodes.FirstOrDefault(own => own.Name == name && own.Disk is not null)
                ?? throw OperationException.NotFound("added disk", name);
            if ((await VolumeNodes.ListAsync(gateway.Control, cancellation)).FirstOrDefault(use => use.Node == name).Volume is { } volume)
                throw OperationException.Conflict($"volume {volume} uses {name}", "remove the node from the volume first");

            await Disks.RemoveAsync(node, cancellation);

            // The watch closes its file, so that the disk can be unmounted.
            await gateway.DiskWatch.CheckAsync(cancellation);
        }
        catch (Exception error) when (error is StartException or IOException or UnauthorizedAccessException)
        {
            throw OperationException.Conflict(error.Message);
        }
        finally
        {
            _changing.Release();
        }
    }

    public void Dispose() => _changing.Dispose();

    private static DiskKind? ParseKind(string? name) =>
        name == "auto" ? null : DiskKinds.Parse(name) ?? throw OperationException.Invalid("the kind of a disk is ssd, hdd or auto");

    private string DirectoryOf(MachineNode node) => Path.Combine(Data, MachineNode.NameOf(node.Slot));

    private async Task<MachineNode> StartAsync(MachineNode node, DiskKind? kind, CancellationToken cancellation)
    {
        var links = new DiskLinks(Data);
        var isNew = !links.IsTaken(node);
        try
        {
            links.Create(node);
            if (kind is not null) DiskKinds.Override(DirectoryOf(node), kind);
            return await Disks.AddAsync(node, cancellation);
        }
        catch (Exception error) when (error is StartException or IOException or UnauthorizedAccessException)
        {
            if (isNew) links.Delete(node);
            throw OperationException.Conflict(error.Message);
        }
    }

    private async Task JoinAsync(string node, CancellationToken cancellation)
    {
        foreach (var (volume, lifecycle) in gateway.Volumes.Lifecycles)
        {
            if (lifecycle.Owned is not { Record.Layout: { } layout } owned) continue;

            // The machine is known by its other nodes: the new one may not be in the view yet.
            var location = gateway.Machines.View.LocationOf(Disks.Nodes[0].Name, layout)
                ?? Disks.Nodes.Select(own => layout.Find(own.Name)?.Location).FirstOrDefault(known => known is not null);
            var request = new LayoutRequest { Joins = [new JoiningNode(node)], Locate = _ => location };
            if (await owned.ChangeLayoutAsync(request, cancellation) is { } refusal)
                throw OperationException.Conflict($"the disk was added as {node}, but volume {volume} does not use it: {refusal.Message}");
        }
    }

    private DiskReport Describe(List<MachineNode> nodes)
    {
        var isAdded = nodes[0].Disk is not null;
        var fault = gateway.DiskWatch.Failed.FirstOrDefault(disk => disk.IsAdded ? disk.Path == nodes[0].Disk : !isAdded);
        var space = fault?.State == FailedDisk.Hanging ? null : DiskChoice.Inspect(isAdded ? DiskLinks.TargetOf(nodes[0]) : Data)?.Space;
        return new DiskReport(
            nodes[0].Disk ?? Data, isAdded, StateOf(nodes, fault, space is not null), [.. nodes.Select(node => node.Name)],
            Disks.PortOf(nodes[0]), space?.TotalBytes, space?.AvailableBytes, fault?.Cause,
            space is null ? null : DiskKinds.NameOf(DiskKinds.Find(DirectoryOf(nodes[0]))));
    }

    private string StateOf(List<MachineNode> nodes, FailedDisk? fault, bool isThere) =>
        fault?.State is FailedDisk.Hanging or FailedDisk.Failed ? "failed" : !isThere ? "missing" : nodes.Any(HasFailed) ? "failed" : "up";

    // A node of this process refuses links only if it cannot use its disk. A new link is down too, but has no problem.
    private bool HasFailed(MachineNode node) => gateway.Volumes.Statuses.SelectMany(volume => volume.Nodes)
        .Any(known => known.Node == node.Name && known is { State: "failed" } or { State: "down", Problem.Length: > 0 });
}

/// <param name="Path">The absolute path at which the disk is mounted on the machine of this gateway.</param>
/// <param name="DryRun">Only check the disk.</param>
/// <param name="Kind">"ssd" or "hdd". It is detected if this is missing or "auto".</param>
internal sealed record NewDisk(string Path, bool DryRun = false, string? Kind = null);

/// <param name="Kind">"ssd", "hdd", or "auto" to detect it.</param>
internal sealed record DiskChange(string Kind);

/// <param name="Items">The disks. After an addition or a change, only that one.</param>
internal sealed record DiskList(IReadOnlyList<DiskReport> Items);

/// <param name="Path">Where it is mounted, or the data directory.</param>
/// <param name="IsAdded">False for the data directory.</param>
/// <param name="State">"up", "missing" (not mounted), or "failed" (a node cannot use it).</param>
/// <param name="Nodes">The nodes on it.</param>
/// <param name="Port">Where the other machines reach its first node. Null if this machine is alone.</param>
/// <param name="TotalBytes">The size of its file system. Null if it is missing.</param>
/// <param name="FreeBytes">The free space of its file system. Null if it is missing.</param>
/// <param name="Problem">Why it takes no write, as words that follow its path. Null if it takes one.</param>
/// <param name="Kind">"ssd" or "hdd". Null if it is unknown.</param>
internal sealed record DiskReport(
    string Path, bool IsAdded, string State, IReadOnlyList<string> Nodes, int? Port, long? TotalBytes, long? FreeBytes, string? Problem,
    string? Kind = null);
