using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Machines.Members;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Spreading;
using Gateway.Sockets;

namespace Gateway.Operations;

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
        var request = await PrepareAsync(change, cancellation);
        var refusal = owned.Record.Layout is null || request.Witness || machines is null
            ? await owned.ChangeMembersAsync(request, cancellation)
            : await owned.ChangeLayoutAsync(
                LayoutRequest.Of(request) with { Locate = node => machines.View.LocationOf(node, owned.Record.Layout) }, cancellation);
        if (refusal is not null) throw ErrorOf(refusal);
    }

    public static OperationException ErrorOf(MemberRefusal refusal) => new(CodeOf(refusal.Kind), refusal.Message);

    /// <summary>Registers the address of the joining node, and looks up its role.</summary>
    internal async Task<MemberRequest> PrepareAsync(MemberChange change, CancellationToken cancellation)
    {
        if (change.Address is not null)
        {
            if (!HostPort.TryParse(change.Address, out var address))
                throw OperationException.Invalid($"'{change.Address}' is not a valid address");
            await registry.RegisterAsync(change.Joins, address, witness: null, cancellation);
        }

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
