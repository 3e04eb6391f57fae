using Gateway.Cluster.Backups;
using Gateway.Cluster.Domain;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Identity.Users;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Settings;
using Gateway.Telemetry.Audit;

namespace Gateway.Hosting;

/// <summary>The parts of a running gateway, for monitoring and administration.</summary>
internal sealed record GatewayParts(
    ClusterSecret Secret, IControlPlane Control, UserDirectory Users, FileServer Server, GatewayVolumes Volumes,
    AdministrationStore Administration, KnownGateways Gateways, AuditTrail Audit, TimeProvider Time)
{
    public required BackgroundLoops Loops { get; init; }

    public required SharingWatch Sharing { get; init; }

    public required ReadsWatch Reads { get; init; }

    public required Nfs4Watch Nfs4 { get; init; }

    public required ClusterFormats Formats { get; init; }

    public required ServiceAddresses Addresses { get; init; }

    public required ClaimAccess ClaimAccess { get; init; }

    public required DomainParts Domain { get; init; }

    public required RecordsKeeper Records { get; init; }

    public required BackupKeeper Backups { get; init; }

    public GatewayOptions Options => Server.Options;

    public required KnownMachines Machines { get; init; }

    /// <summary>Null unless the gateway is part of <c>up</c>.</summary>
    public IMachineDisks? Disks { get; init; }

    public required DiskWatch DiskWatch { get; init; }

    /// <summary>The end of the authority that renews the certificates of joined machines; null on other gateways.</summary>
    public DateTimeOffset? AuthorityEnds { get; init; }

    /// <summary>The volumes, as this gateway sees them.</summary>
    public IEnumerable<VolumeStatus> Statuses => Volumes.Statuses.Select(Machines.Correct);

    /// <summary>The volumes that are served here.</summary>
    public IEnumerable<(string Volume, FileTree Tree)> Trees =>
        from volume in Server.Volumes let tree = Server.Find(volume) where tree is not null select (volume, tree);

    /// <summary>The path of a directory, or the name of a user or group. An id that has no name is its number.</summary>
    public string NameOf(AccountId account, FileTree tree) => account.Kind switch
    {
        QuotaKind.Directory => tree.Paths.TextOf(account.Number),
        QuotaKind.User => Users.Lookup.NameOf((uint)account.Number),
        _ => Users.Lookup.NameOf((uint)account.Number, Administration.Known.Groups),
    };
}
