using Gateway.Kubernetes.Csi.Node;

namespace Gateway.Tests.Kubernetes.Csi.Node;

internal sealed class MemoryMounts : IMounts
{
    private volatile MountEntry[] _entries = [];

    public NfsMount? Last { get; private set; }

    /// <summary>Runs in the calls that need the server. It may block or throw.</summary>
    public Action Server { get; set; } = () => { };

    public IReadOnlyList<MountEntry> List() => _entries;

    public void Mount(NfsMount mount, string target)
    {
        Server();
        (Last, _entries) = (mount, [.. _entries, new(mount.Source, target, mount.IsReadOnly)]);
    }

    public void Unmount(string target) => _entries = [.. _entries.Where(entry => entry.Target != target)];

    public MountUsage Measure(string target)
    {
        Server();
        return new MountUsage(100, 60, 50, 10, 7);
    }
}
