using Gateway.Administration.Api;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;

namespace Gateway.Cli.Processes;

/// <summary>What a gateway takes from the process that it is part of. The functions are called when the parts before it run.</summary>
/// <param name="Trust">Checks the identity of the nodes.</param>
internal sealed record GatewaySetup(ClusterSecret Secret, Part<LinkTrust> Trust)
{
    /// <summary>The nodes of every volume; empty if the control plane knows them.</summary>
    public Func<IReadOnlyList<NodeAddress>> Nodes { get; init; } = () => [];

    /// <summary>Finds a node that runs in this process.</summary>
    public Func<string, INodeConnector?> FindOwnNode { get; init; } = _ => null;

    /// <summary>Null unless the process is <c>up</c>.</summary>
    public Func<IMachineDisks?> Disks { get; init; } = () => null;

    /// <summary>Null to start one.</summary>
    public Part<DiskWatch>? DiskWatch { get; init; }

    /// <summary>Null to open the control plane that the options name.</summary>
    public Part<ClusterControl>? Control { get; init; }

    /// <summary>Follows the message that the gateway waits for its control plane.</summary>
    public Func<string> ControlAdvice { get; init; } = () => "";

    /// <summary>Null unless the process is a member, whose <see cref="Control"/> this is.</summary>
    public Part<ManagedEtcd>? Etcd { get; init; }

    /// <inheritdoc cref="GatewayParts.AuthorityEnds"/>
    public Func<DateTimeOffset?> AuthorityEnds { get; init; } = () => null;

    /// <summary>Null if the process cannot invite machines.</summary>
    public IInvitingMachine? Inviter { get; init; }

    /// <summary>Adds parts that need the gateway. They start before it serves volumes.</summary>
    public Action<Part<GatewayParts>, Part<ApiParts>> AddParts { get; init; } = (_, _) => { };

    /// <summary>The process has served clients before, so it needs no warm-up.</summary>
    public bool IsWarm { get; init; }
}
