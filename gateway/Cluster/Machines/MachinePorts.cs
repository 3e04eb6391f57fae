using System.Globalization;

namespace Gateway.Cluster.Machines;

/// <summary>The TCP ports on which a machine is reached by the other machines: a range that begins at <paramref name="First"/>.</summary>
internal readonly record struct MachinePorts(int First)
{
    public const int UsualFirst = 7440;

    /// <summary>As many as <c>up --nodes</c> allows.</summary>
    public const int NodesMax = 7;

    public const int Count = 3 + NodesMax;

    /// <summary>Answers machines that want to join.</summary>
    public int Join => First;

    public int EtcdClient => First + 1;

    public int EtcdPeer => First + 2;

    public int Last => First + Count - 1;

    /// <param name="slot">From 0. Added disks may have slots beyond the usual range.</param>
    public int Node(int slot) => First + 3 + slot;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}
