using Gateway.Administration.Operations.Accounts;
using Gateway.Administration.Operations.Addresses;
using Gateway.Administration.Operations.Backups;
using Gateway.Administration.Operations.Claims;
using Gateway.Administration.Operations.Grants;
using Gateway.Administration.Operations.History;
using Gateway.Administration.Operations.Machines;
using Gateway.Administration.Operations.Monitoring;
using Gateway.Administration.Operations.Quotas;
using Gateway.Administration.Operations.Sharing;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Links;

namespace Gateway.Administration.Operations;

/// <summary>All administrative operations of a gateway. Any thread.</summary>
/// <remarks>
/// An operation returns its result or throws an <see cref="OperationException"/>. After a <c>ControlPlaneException</c>, it is unknown
/// whether a change was applied. Callers check roles, hide paths and write the audit record.
/// </remarks>
internal sealed class GatewayOperations(GatewayParts gateway, LinkTrust trust, NodeRegistry nodes) : IDisposable
{
    public GatewayParts Gateway => gateway;

    public StatusOperations Status { get; } = new(trust, gateway);

    public VerifyOperations Verify { get; } = new(gateway.Volumes, gateway.Server);

    public HealOperations Heal { get; } = new(gateway.Volumes, gateway.Server);

    public VolumeOperations Volumes { get; } = new(gateway.Volumes, gateway.Formats);

    public VolumeStopOperations VolumeStops { get; } = new(gateway);

    public NodeOperations Nodes { get; } = new(nodes, gateway.Volumes, gateway.Machines);

    public LayoutOperations Layouts { get; } = new(gateway, nodes);

    public DiskOperations Disks { get; } = new(gateway);

    public AddressOperations Addresses { get; } = new(gateway);

    public MachineOperations Machines { get; } = new(gateway.Control, gateway.Machines, gateway.Options, gateway.Time);

    public HistoryOperations History { get; } = new(gateway);

    public SnapshotOperations Snapshots { get; } = new(gateway);

    public RestoreOperations Restores { get; } = new(gateway);

    public QuotaOperations Quotas { get; } = new(gateway);

    public ClaimOperations Claims { get; } = new(gateway);

    public ClaimAccessOperations ClaimAccess { get; } = new(gateway);

    public PermissionOperations Permissions { get; } = new(gateway);

    public ShareOperations Shares { get; } = new(gateway);

    public ShareListOperations ShareLists { get; } = new(gateway);

    public ExportOperations Exports { get; } = new(gateway);

    public SettingOperations Settings { get; } = new(gateway);

    public UserOperations Users { get; } = new(gateway.Users, gateway.Formats);

    public AccountOperations Accounts { get; } = new(gateway);

    public GroupOperations Groups { get; } = new(gateway.Users, gateway.Administration);

    public DomainOperations Domain { get; } = new(gateway);

    public TokenOperations Tokens { get; } = new(gateway);

    public BackupOperations Backups { get; } = new(gateway);

    public BackupExclusions BackupExclusions { get; } = new(gateway);

    public BackupRetrieval Retrieval => new(gateway, Backups, Permissions);

    public required InvitationOperations Invitations { get; init; }

    public void Dispose()
    {
        Status.Dispose();
        Disks.Dispose();
    }
}
