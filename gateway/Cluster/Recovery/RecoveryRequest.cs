using System.Net;
using Gateway.Cluster.Machines;

namespace Gateway.Cluster.Recovery;

/// <summary>What the administrator asks of <c>nasgate recover</c>.</summary>
internal sealed record RecoveryRequest
{
    /// <summary>The nodes with which volumes continue if they have no majority; empty to leave such volumes as they are.</summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>The new addresses of machines in <see cref="From"/>.</summary>
    public IReadOnlyDictionary<string, IPAddress> Addresses { get; init; } = new Dictionary<string, IPAddress>();

    /// <summary>The name, or the beginning of the id, of the only volume that <see cref="From"/> applies to; null for all.</summary>
    public string? Volume { get; init; }

    /// <summary>Names for volumes whose own are unknown or taken, by the beginnings of their ids.</summary>
    public IReadOnlyDictionary<string, string> Names { get; init; } = new Dictionary<string, string>();

    /// <summary>Data of a cluster with another secret is taken over.</summary>
    public bool NewSecret { get; init; }

    /// <summary>Those of the keys <c>exports</c> and <c>shares</c> that the configuration file has.</summary>
    public IReadOnlyList<string> ConfiguredKeys { get; init; } = [];

    /// <summary>The data directory contains nodes, as that of <c>up</c> does.</summary>
    public bool OwnsNodes { get; init; }

    /// <summary>The data directory belongs to a machine of a cluster that was built with <c>join</c>.</summary>
    public bool IsMachine { get; init; }

    /// <summary>Null unless the data directory has the identity of a machine.</summary>
    public string? MachineName { get; init; }

    /// <summary>The nodes of the data directory, if they keep their names; null if they have, or get, those of their slots.</summary>
    public IReadOnlyList<MachineNode>? KeptNodes { get; init; }

    public static bool IsIdOf(Guid volume, string beginning) =>
        beginning.Length > 0 && volume.ToString("D").StartsWith(beginning, StringComparison.OrdinalIgnoreCase);
}
