using System.Text;
using Gateway.Cluster.Records;
using Gateway.FileSystem;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Nfs.Locks;
using Gateway.Replication.Control;

namespace Gateway.Administration.Operations.Claims;

/// <summary>Manages the machines that may mount claims, and the tokens of the CSI driver (ADR 48).</summary>
internal sealed class ClaimAccessOperations(GatewayParts gateway)
{
    /// <summary>All volumes, in order, also those that this gateway has not opened yet.</summary>
    public async Task<List<string>> ListVolumesAsync(CancellationToken cancellation) =>
    [
        .. (await gateway.Control.ListAsync(VolumeRecords.Prefix, cancellation)).Values.Keys
            .Select(key => key[VolumeRecords.Prefix.Length..]).Order(StringComparer.Ordinal),
    ];

    public async Task<IReadOnlyList<ClaimMachine>> ListAsync(CancellationToken cancellation) =>
        (await gateway.ClaimAccess.ReadAsync(cancellation)).Machines;

    public Task PutAsync(ClaimMachine machine, CancellationToken cancellation)
    {
        if (machine.Problem() is { } problem) throw OperationException.Invalid(problem);
        if (machine.Addresses.Count == 0) throw OperationException.Invalid("a machine needs an address");

        return gateway.ClaimAccess.ChangeAsync(
            known => known.With(machine) switch
            {
                { Machines.Count: > ClaimAccessRecord.MachinesMax } =>
                    throw OperationException.LimitExceeded(ClaimAccessRecord.MachinesMax, "machines"),
                var all when all.ToJson().Length > ClaimAccessRecord.BytesMax =>
                    throw OperationException.LimitExceeded(ClaimAccessRecord.BytesMax, "bytes for the names and addresses of machines"),
                var all => all,
            },
            cancellation);
    }

    /// <summary>The machine stays listed, without addresses, until its locks are free. It is not an error if it is unknown.</summary>
    /// <param name="releaseIn">Makes the owner of a volume call <see cref="ReleaseLocksAsync"/>.</param>
    public async Task RemoveAsync(string name, Func<string, Task> releaseIn, CancellationToken cancellation)
    {
        var access = gateway.ClaimAccess;
        if ((await access.ReadAsync(cancellation)).Find(name) is null) return;

        await access.ChangeAsync(known => known.Find(name) is { } one ? known.With(one with { Addresses = [] }) : known, cancellation);

        // At the same time, so that a volume without an owner does not hold up the others.
        await Task.WhenAll((await ListVolumesAsync(cancellation)).Select(releaseIn));
        await access.ChangeAsync(known => known.Find(name) is { Addresses: [] } ? known.Without(name) : known, cancellation);
    }

    /// <summary>Does nothing unless the machine is being removed, and no admitted machine has its host name.</summary>
    public async Task ReleaseLocksAsync(string volume, string name, CancellationToken cancellation)
    {
        // From here on this gateway refuses the machine, even if its watch is late.
        var known = await gateway.ClaimAccess.ReadAsync(cancellation);
        if (known.Find(name) is not { } machine || known.Machines.Any(one => one.HostName == machine.HostName && one.Addresses.Count > 0))
            return;

        await ReleaseHostLocksAsync((await OwnedFiles.RequireAsync(gateway, volume, cancellation)).Tree, machine.HostName, cancellation);
    }

    /// <summary>Revokes all tokens of the driver that were issued until now.</summary>
    public Task RevokeAsync(CancellationToken cancellation) => gateway.ClaimAccess.ChangeAsync(
        known => gateway.Time.GetUtcNow() is var now && now > known.Revoked ? known with { Revoked = now } : known, cancellation);

    /// <summary>The locks that were taken under one host name, from any address.</summary>
    private async Task ReleaseHostLocksAsync(FileTree tree, string hostName, CancellationToken cancellation)
    {
        if (gateway.Server.Protocols is { } protocols
            && await protocols.Nfs4.Hosts.ReleaseLocksAsync(tree, hostName) is var status and not FileStatus.NoEntry)
        {
            ClaimErrors.Require(status);
        }

        var host = Encoding.UTF8.GetBytes(hostName);

        // A host that only waits for a lock is monitored, and one that came when the list of monitors was full only has locks.
        var clients = tree.Monitors.List().Select(one => one.Name).Concat(tree.Locks.ListAll().Select(held => held.Owner.Client.ToArray()))
            .DistinctBy(Convert.ToHexString).Where(key => new LockClient(LockClient.AddressIn(key), host).Key.SequenceEqual(key)).ToList();
        foreach (var client in clients) ClaimErrors.Require(await tree.Locks.ReleaseClientAsync(client.AsSpan(), cancellation));
        if (!await tree.ConfirmOwnedAsync(cancellation)) ClaimErrors.Require(FileStatus.Unavailable);
    }
}
