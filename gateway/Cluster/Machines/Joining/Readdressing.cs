using System.Net;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Members;
using Gateway.Replication.Control;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The cluster's side of an <see cref="AddressChange"/> (ADR 54).</summary>
/// <remarks>Any thread.</remarks>
/// <param name="patience">How long the presence of a stopped machine may stay.</param>
internal sealed class Readdressing(IControlPlane control, MachineAuthority authority, TimeSpan patience, TimeProvider time)
{
    private readonly MachineRecords _machines = new(control);
    private readonly CertificateRecords _certificates = new(control);

    /// <summary>Each step can be repeated.</summary>
    /// <param name="address">From which the request has come.</param>
    /// <exception cref="OperationException">
    /// <see cref="ErrorCode.AlreadyExists"/> if the machine runs elsewhere, and <see cref="ErrorCode.PermissionDenied"/> if it was removed.
    /// Other refusals may pass.
    /// </exception>
    public async Task<MoveGrant> GrantAsync(MoveRequest request, IPAddress address, CancellationToken cancellation)
    {
        if (request.Address != address.ToString())
            throw OperationException.Conflict($"the cluster sees this machine at {address}: the network must not translate addresses");

        var key = KeyHash.Of(SigningRequests.KeyOf(request.SigningRequest.Span, address));
        var machine = await RequireMovableAsync(key, address, cancellation);

        // The record first: a machine that starts at the old address stops at that, before it could install these certificates.
        await _machines.ChangeAsync(
            machine.Name, found => found.Key == key ? found with { Address = request.Address } : found, cancellation);
        var issued = await _certificates.Issued(key).ChangeAsync(earlier => Readdress(earlier, key, address), cancellation)
            ?? throw OperationException.Conflict($"the cluster has no certificates of {machine.Name}");
        return new MoveGrant(await _machines.ListAsync(cancellation), issued, await _certificates.Revoked.FindAsync(cancellation));
    }

    private IssuedRecord? Readdress(IssuedRecord? earlier, string key, IPAddress address)
    {
        try
        {
            return earlier is null ? null : authority.Readdress(earlier, key, address, time.GetUtcNow());
        }
        catch (CertificateException error)
        {
            throw OperationException.Conflict(error.Message);
        }
    }

    private async Task<MachineRecord> RequireMovableAsync(string key, IPAddress address, CancellationToken cancellation)
    {
        if ((await _certificates.Revoked.FindAsync(cancellation))?.Keys.Contains(key) == true)
            throw new OperationException(ErrorCode.PermissionDenied, "this machine was removed from the cluster");

        var all = await _machines.ListAsync(cancellation);
        var machine = all.FirstOrDefault(one => one.Key == key) ?? throw OperationException.Conflict("the cluster has no such machine");
        if (await MachinePresence.OutlastsAsync(control, machine.Name, patience, time, cancellation))
            throw new OperationException(ErrorCode.AlreadyExists, $"it is a copy of {machine.Name}, which runs at {machine.Address}");
        if (all.FirstOrDefault(other => other != machine && other.Address == address.ToString()) is { } neighbour)
            throw OperationException.Conflict($"{address} is the address of the machine {neighbour.Name}");

        int[] port = [machine.Ports.EtcdClient];
        return (await PortProbe.FindOpenAsync(address, port, time, cancellation)).Count > 0
            ? machine
            : throw OperationException.Conflict($"the cluster cannot reach {address}: allow TCP {machine.Ports} in its firewall");
    }
}
