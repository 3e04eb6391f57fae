using System.Net;
using System.Text.Json.Serialization;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Machines;

/// <summary>Keys <c>machines/NAME</c>: a machine of a cluster that was built with <c>invite</c> and <c>join</c>.</summary>
internal sealed record MachineRecord
{
    public const string Prefix = ControlKeys.Machines;

    /// <summary>Also the name of its gateway.</summary>
    public required string Name { get; init; }

    /// <summary>The IP address at which the other machines reach it.</summary>
    public required string Address { get; init; }

    /// <summary>The first of its <see cref="Ports"/>.</summary>
    public required int Port { get; init; }

    /// <summary>Its nodes. The machine stops a node that is no longer listed, and deletes its directory.</summary>
    public required IReadOnlyList<MachineNode> Nodes { get; init; }

    public required MachineState State { get; init; }

    /// <summary>The SHA-256 of its public key, in hex. It tells the machine from an earlier one of the same name.</summary>
    public required string Key { get; init; }

    /// <summary>It votes, but has no gateway, no content, no secret and no key of the authority.</summary>
    public bool Witness { get; init; }

    /// <summary>It may be switched off: volumes and the leader of etcd are kept away from it.</summary>
    public bool Maintenance { get; init; }

    /// <summary>RACK or ZONE/RACK; null if unknown.</summary>
    public string? Location { get; init; }

    public DateTimeOffset Joined { get; init; }

    /// <summary>Of a witness: when the certificates that it has installed expire. After that it cannot fetch renewed ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificatesEnd { get; init; }

    [JsonIgnore]
    public MachinePorts Ports => new(Port);

    /// <summary>The nodes in its data directory: all but those of added disks.</summary>
    [JsonIgnore]
    public IReadOnlyList<MachineNode> FirstNodes => [.. Nodes.Where(node => node.Disk is null)];

    public IPEndPoint EndPoint(int port) => new(IPAddress.Parse(Address), port);

    /// <inheritdoc cref="MachineNode.Disk"/>
    public string? DiskOf(string node) => Nodes.First(own => own.Name == node).Disk;
}

/// <param name="Name">Its id in the cluster.</param>
/// <param name="Slot">Selects its port, its directory and its certificate.</param>
internal sealed record MachineNode(string Name, int Slot)
{
    /// <summary>The most nodes of a machine, with those of added disks.</summary>
    public const int SlotsMax = 32;

    /// <summary>A node for each slot, under the name of the slot.</summary>
    public static IEnumerable<MachineNode> Slots => Enumerable.Range(0, SlotsMax).Select(slot => new MachineNode(NameOf(slot), slot));

    /// <summary>The directory that <c>disk add</c> was given; null for a node in the data directory.</summary>
    public string? Disk { get; init; }

    /// <summary>The name of the directory and the certificate of a slot. The nodes of a single machine have it as their id too.</summary>
    public static string NameOf(int slot) => FormattableString.Invariant($"node{slot + 1}");
}

internal enum MachineState
{
    /// <summary>It has its certificates, but has not started yet. Nothing depends on it.</summary>
    Joining,

    Member,

    /// <summary>It is being removed: its copies and its vote move to other machines.</summary>
    Leaving,
}
