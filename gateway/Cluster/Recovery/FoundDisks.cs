using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;

namespace Gateway.Cluster.Recovery;

/// <summary>Links the nodes on added disks into a new data directory. The links are taken back unless they are kept.</summary>
internal sealed class FoundDisks(string data) : IDisposable
{
    private readonly DiskLinks _links = new(data);
    private readonly List<MachineNode> _linked = [];

    /// <exception cref="StartException">A disk has no node, or the data directory has another one in its place.</exception>
    public void Link(IEnumerable<string> disks)
    {
        foreach (var disk in disks.Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))))
        {
            var nodes = DiskLinks.FindOn(disk);
            if (nodes.Count == 0) throw new StartException($"{disk} has no directory of a node: mount the disk there first");

            foreach (var node in nodes.Except(_links.List()))
            {
                if (_links.IsTaken(node)) throw new StartException($"{data} has another {node.Name} than the one on {disk}");

                _links.Create(node);
                _linked.Add(node);
            }
        }
    }

    public void Keep() => _linked.Clear();

    public void Dispose() => _linked.ForEach(_links.Unlink);
}
