using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;

namespace Gateway.Administration.Operations.Machines;

/// <summary>Creates the tokens with which machines join. The first one turns a running <c>up</c> into a cluster.</summary>
/// <param name="machine">Null if the gateway is not part of <c>up</c>.</param>
internal sealed class InvitationOperations(GatewayParts gateway, IInvitingMachine? machine)
{
    private readonly Invitations _invitations = new(gateway.Control, gateway.Secret, gateway.Time);

    public async Task<InvitationList> ListAsync(CancellationToken cancellation) => new(
        machine?.Member is not null,
        [.. (await _invitations.ListOpenAsync(cancellation)).Select(one => new OpenInvitation(one.Expires, one.Machines, one.Keys.Count))]);

    /// <summary>The caller must call <see cref="Complete"/> afterwards.</summary>
    public async Task<Invitation> AddAsync(NewInvitation wanted, CancellationToken cancellation)
    {
        if (machine is null)
        {
            throw new OperationException(
                ErrorCode.Unsupported, "only a machine that runs nasgate up can invite others, and this gateway runs nasgate serve",
                "add nodes with nasgate node add");
        }

        if (wanted.Machines is < 1 or >= MachineRecords.MachinesMax)
            throw OperationException.Invalid($"an invitation is for 1 to {MachineRecords.MachinesMax - 1} machines");

        var (own, authority) = await machine.PrepareAsync(
            () => new FoundingChecks(gateway).DescribeAsync(wanted, machine, cancellation), cancellation);
        if ((wanted.Name ?? own.Name, wanted.Port ?? own.Port) != (own.Name, own.Port)
            || wanted.Address is { } address && FoundingChecks.Parse(address).ToString() != own.Address)
        {
            throw OperationException.Conflict(
                $"this machine is already in a cluster as {own.Name} at {own.EndPoint(own.Port)}", "omit --name, --address and --port");
        }

        var token = JoinToken.Create(authority);
        var record = await _invitations.AddAsync(token, wanted.Machines, cancellation);
        var host = own.Port == MachinePorts.UsualFirst ? own.Address : new HostPort(own.Address, own.Port).ToString();
        return new Invitation(token.Text, $"nasgate join {MountCommand.Word(host)} {token.Text}", record.Expires, record.Machines);
    }

    /// <inheritdoc cref="IInvitingMachine.Complete"/>
    public void Complete() => machine?.Complete();

    public Task CancelAsync(CancellationToken cancellation) => _invitations.CancelAsync(cancellation);
}

/// <param name="Machines">How many machines may use the token.</param>
/// <param name="Name">The name of the inviting machine. Only for the first invitation; by default its host name.</param>
/// <param name="Address">The fixed IP address of the inviting machine. Only for the first invitation; by default it is found.</param>
/// <param name="Port">The first of the inviting machine's ports for other machines. Only for the first invitation; by default 7440.</param>
internal sealed record NewInvitation(int Machines = 2, string? Name = null, string? Address = null, int? Port = null);

/// <param name="Token">The token for nasgate join. It gives access to all files.</param>
/// <param name="Command">The command to run on each new machine.</param>
/// <param name="Expires">When the token stops working.</param>
/// <param name="Machines">How many machines may use the token.</param>
internal sealed record Invitation(string Token, string Command, DateTimeOffset Expires, int Machines)
{
    // The compiler would print the token.
    public override string ToString() => $"an invitation until {Expires:u}";
}

/// <param name="AcceptsMachines">
/// Whether the gateway runs as a member of a cluster. False until the restart after the first invitation.
/// </param>
/// <param name="Invitations">The invitations that are neither expired nor used up.</param>
internal sealed record InvitationList(bool AcceptsMachines, IReadOnlyList<OpenInvitation> Invitations);

/// <param name="Expires">When the token stops working.</param>
/// <param name="Machines">How many machines may use the token.</param>
/// <param name="Joined">How many machines have used the token.</param>
internal sealed record OpenInvitation(DateTimeOffset Expires, int Machines, int Joined);
