using System.Collections.Frozen;
using System.Net;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;
using Gateway.Nfs.Exports;
using Gateway.Replication;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Owner;
using Microsoft.Extensions.Logging;

namespace Gateway.Settings;

/// <summary>The options of every role.</summary>
internal sealed record ProcessOptions
{
    /// <summary>The absolute path of the directory that holds all data.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The absolute path of the file with the secret that gateways and nodes share.</summary>
    public required string SecretFile { get; init; }

    public required LogLevel LogLevel { get; init; }

    public LogOutput LogOutput { get; init; }

    /// <summary>The port of <c>/metrics</c>, on the address that the process listens on; null for none.</summary>
    public int? MetricsPort { get; init; }

    /// <summary>The clock of the gateway and of the nodes of <c>up</c>. Only tests use another one.</summary>
    public TimeProvider Time { get; init; } = BootTimeProvider.Instance;
}

/// <summary>The options of a gateway: <c>serve</c>, or the gateway half of <c>up</c>.</summary>
internal sealed record GatewayOptions
{
    /// <summary>The volume that every cluster has from its first start.</summary>
    public const string FirstVolume = "files";

    public required ProcessOptions Process { get; init; }

    /// <summary>The address that clients reach.</summary>
    public required IPAddress Listen { get; init; }

    public required int NfsPort { get; init; }

    /// <summary>The port of the HTTP administration, which always listens on loopback.</summary>
    public required int HttpPort { get; init; }

    public HttpsOptions Https { get; init; } = new();

    public NfsTlsOptions NfsTls { get; init; } = new();

    /// <summary><see cref="Listen"/> is not set, so the console may change it.</summary>
    public bool MayChooseNetwork { get; init; }

    /// <summary>The gateway may send multicast, unless its cluster has turned discovery off. Only tests leave it false.</summary>
    public bool MayAnnounce { get; init; }

    public string AuditDirectory => Path.Combine(Process.DataDirectory, "audit");

    /// <summary>Whether to answer on port 111 instead of registering with rpcbind. Null: if the port can be used.</summary>
    public required bool? Portmap { get; init; }

    /// <summary>The nodes. Empty for <c>up</c>, which starts its own, and when the control plane knows them.</summary>
    public required IReadOnlyList<NodeEndPoint> Nodes { get; init; }

    public ControlOptions Control { get; init; } = new();

    /// <summary>The gateway's certificate; null when links to nodes are not encrypted.</summary>
    public LinkFiles? Certificates { get; init; }

    /// <summary>The gateway's name in its cluster; null when it is the only gateway.</summary>
    public string? Id { get; init; }

    /// <summary>The gateway is on a machine of a cluster that <c>invite</c> has created, whose control plane is etcd.</summary>
    public bool IsMember { get; init; }

    /// <summary>The volumes that are closed to clients. It comes from the control plane.</summary>
    public IReadOnlySet<string> StoppedVolumes { get; init; } = FrozenSet<string>.Empty;

    public bool UsesEtcd => IsMember || Control.Etcd is not null;

    public string Name => Id ?? "gateway";

    /// <summary>
    /// Where clients reach the gateway, if that is not where it listens. The value is only shown to people and to other gateways.
    /// </summary>
    public HostPort? Advertise { get; init; }

    /// <summary>Where clients reach NFS, as registered in the control plane.</summary>
    public HostPort ReachedAt => Advertise ?? new HostPort(new IPEndPoint(Listen, NfsPort));

    /// <summary>The memory of the process, and how it is divided.</summary>
    public MemoryPlan Memory { get; init; } = MemoryPlan.Default;

    /// <summary>How many of the registered nodes a new volume uses.</summary>
    public int Replicas { get; init; }

    /// <summary>Each read is confirmed by a majority of the nodes instead of by the owner lease.</summary>
    public bool ReadsByMajority { get; init; }

    /// <inheritdoc cref="ReplicationOptions.SpillAfter"/>
    public TimeSpan SpillAfter { get; init; } = ReplicationOptions.DefaultSpillAfter;

    /// <summary>How long a gateway that stops waits until the last change of the cluster's records is saved in a volume.</summary>
    public TimeSpan LastRecordsWaitMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The uid that owns the root directory of a new volume, unless the command that creates the volume gives another.</summary>
    public uint RootOwner { get; init; }

    /// <summary>The id from which SIDs are derived, if the cluster has got a new secret; null for the id of the cluster.</summary>
    public Guid? SidAuthority { get; init; }

    /// <summary>The first start creates a user, whose password is printed once.</summary>
    public bool MakesFirstUser { get; init; }

    /// <summary>Volumes keep history unless it was disabled. All gateways must support history.</summary>
    public bool KeepsHistory { get; init; }

    /// <summary>The system chooses the ports, and they are not registered with portmap.</summary>
    public bool IsRehearsal { get; init; }

    public SmbOptions Smb { get; init; } = new() { Port = 0 };

    /// <summary>How clients find the gateway that serves a volume.</summary>
    public ServiceAddressOptions Addresses { get; init; } = new();

    /// <inheritdoc cref="Nfs.Rpc.RpcPeer.IsKnownByName"/>
    public bool KnowsHostsByName { get; init; }

    /// <inheritdoc cref="Nfs.Locks.GrantCallbacks.RelayPort"/>
    public int? LockRelayPort { get; init; }

    /// <summary>The gateway is a pod of a Deployment. Its name does not return after it has stopped.</summary>
    public bool IsPod => Addresses.Services.Count > 0;

    /// <summary>The name by which this program was started.</summary>
    public string Program { get; init; } = "nasgate";

    /// <summary>The options by which commands on this machine find this gateway, each after a space.</summary>
    public string PlaceArguments { get; init; } = "";

    /// <summary>The directories that are exported, and to which clients.</summary>
    public required IReadOnlyList<ExportOptions> Exports { get; init; }

    /// <summary>A command for this gateway, as a user types it on this machine.</summary>
    public string CommandOf(string what) => $"{Program} {what}{PlaceArguments}";
}

/// <summary>The options of a backend node.</summary>
internal sealed record NodeOptions
{
    /// <inheritdoc cref="Cluster.Records.NodeRecord.Location"/>
    public string? Location { get; init; }

    public double? Weight { get; init; }

    public required ProcessOptions Process { get; init; }

    public required string Id { get; init; }

    public required IPEndPoint Listen { get; init; }

    public ControlOptions Control { get; init; } = new();

    /// <summary>The node's certificate; null when its links are not encrypted and the shared secret authenticates them.</summary>
    public LinkFiles? Certificates { get; init; }

    /// <summary>Where others reach the node, if that is not where it listens.</summary>
    public HostPort? Advertise { get; init; }

    /// <summary>Volumes use the node as a witness. Gateways learn this from the control plane.</summary>
    public bool Witness { get; init; }

    /// <summary>When true, the listening address does not tell others where to reach the node.</summary>
    public bool ListensOnAllAddresses => Listen.Address.IsAny;
}
