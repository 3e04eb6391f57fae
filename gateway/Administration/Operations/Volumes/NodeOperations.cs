using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Hosting.Volumes;
using Gateway.Network.Sockets;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Spreading;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Changes the members of the volumes that this gateway owns.</summary>
/// <param name="registry">Stores the addresses of nodes.</param>
/// <param name="machines">If there are any, volumes follow them by themselves, which must not undo a change that was asked for.</param>
internal sealed class NodeOperations(NodeRegistry registry, GatewayVolumes volumes, KnownMachines? machines = null)
{
    /// <summary>Starts or cancels a change. It continues in the background, and the status of the volume shows its progress.</summary>
    public async Task ChangeAsync(string volume, MemberChange change, CancellationToken cancellation)
    {
        var lifecycle = await volumes.RequireAsync(volume, cancellation);
        var owned = lifecycle.Owned ?? throw OtherOwner.Of(volume, lifecycle.Status);
        await WithAddressAsync(
            registry, change.Joins, change.Address, isDryRun: false, () => AskAsync(owned, change, cancellation), cancellation);
    }

    /// <inheritdoc cref="NodeRegistry.RegisterForAsync"/>
    /// <param name="address">Of the joining node; null if it has registered itself.</param>
    public static Task WithAddressAsync(
        NodeRegistry registry, string? node, string? address, bool isDryRun, Func<Task> ask, CancellationToken cancellation) =>
        address is null || node is null ? ask()
        : !SettingParsers.NodeId(node, out _) ? throw OperationException.Invalid($"'{node}' is not a valid node name")
        : !HostPort.TryParse(address, out var place) ? throw OperationException.Invalid($"'{address}' is not a valid address")
        : registry.RegisterForAsync(node, place, isDryRun, ask, cancellation);

    public static OperationException ErrorOf(MemberRefusal refusal) => new(CodeOf(refusal.Kind), refusal.Message);

    private async Task AskAsync(OwnedVolume owned, MemberChange change, CancellationToken cancellation)
    {
        var request = await PrepareAsync(change, cancellation);
        var refusal = owned.Record.Layout is null || request.Witness || machines is null
            ? await owned.ChangeMembersAsync(request, cancellation)
            : await owned.ChangeLayoutAsync(
                LayoutRequest.Of(request) with { Locate = node => machines.View.LocationOf(node, owned.Record.Layout) }, cancellation);
        if (refusal is not null) throw ErrorOf(refusal);
    }

    private async Task<MemberRequest> PrepareAsync(MemberChange change, CancellationToken cancellation)
    {
        // A node that was started as a witness has no space for content.
        var joins = change.Joins.Length > 0 ? await registry.FindAsync(change.Joins, cancellation) : null;
        var view = machines?.View ?? MachineView.Empty;
        return new MemberRequest
        {
            Joins = change.Joins,
            Witness = change.Witness || joins is { Witness: true } || view.MachineOf(change.Joins) is { Witness: true },
            Leaves = change.Leaves,
            Cancels = change.Cancels,
            BytesPerSecond = change.BytesPerSecond,
            IsBinding = view.Machines.Count > 0,
        };
    }

    private static ErrorCode CodeOf(MemberRefusalKind kind) => kind switch
    {
        MemberRefusalKind.UnknownNode => ErrorCode.NotFound,
        MemberRefusalKind.AlreadyMember => ErrorCode.AlreadyExists,
        MemberRefusalKind.NotOwner => ErrorCode.Unavailable,
        _ => ErrorCode.Conflict,
    };
}
