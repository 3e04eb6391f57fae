using System.Net;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Twins;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Asks the cluster to accept the address that a member has now, and saves the result (ADR 54). Its etcd must not run.</summary>
internal sealed class AddressChange(MachineDirectory directory, MachineIdentity identity, TimeProvider time)
{
    private readonly CertificateFiles _files = new(directory);

    /// <summary>Why the last attempt has failed.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Returns the new address; null if no machine has accepted one. It can be repeated, also after an interruption.</summary>
    /// <param name="callers">Further addresses at which a machine of the cluster may be.</param>
    /// <exception cref="StartException">The machine was removed, or is the copy of one that runs.</exception>
    public async Task<string?> TryAsync(IReadOnlyList<IPAddress> callers, CancellationToken cancellation)
    {
        var gateways = identity.Peers.Where(peer => !peer.Witness).ToList();
        var servers = callers.SelectMany(_ => gateways, (caller, peer) => new IPEndPoint(caller, peer.Ports.Join))
            .Union(gateways.Select(peer => peer.EndPoint(peer.Ports.Join))).ToList();
        var open = await Task.WhenAll(servers.Select(one => PortProbe.FindOpenAsync(one.Address, [one.Port], time, cancellation)));
        Problem = "no other machine answers at the address that it had";
        foreach (var server in servers.Where((_, at) => open[at].Count > 0))
        {
            try
            {
                return Save(await AskAsync(server, cancellation));
            }
            catch (OperationException refusal) when (refusal.Code == ErrorCode.AlreadyExists)
            {
                // For good, or the copy would take the place of its original when that restarts.
                TwinMark.Set(directory, "at another address");
                throw new StartException($"{TwinMark.Describe(directory)}: {TwinMark.Advice}", refusal);
            }
            catch (OperationException refusal) when (refusal.Code == ErrorCode.PermissionDenied)
            {
                throw new StartException($"{refusal.Message}; to use this computer again, delete {directory.DataDirectory}", refusal);
            }
            catch (Exception error) when (error is OperationException or CertificateException or IOException)
            {
                Problem = error.Message;
            }
        }

        return null;
    }

    private async Task<MoveGrant> AskAsync(IPEndPoint server, CancellationToken cancellation)
    {
        var address = JoinAddresses.ChooseOwn(MachinePlace.IsOwn(identity.Address) ? identity.Own.Address : null, server);
        using var authority = X509Certificate2.CreateFromPem(_files.ReadAuthority());
        using var key = _files.LoadOrCreateKey();
        using var client = new JoinClient(server, address, authority);

        // The cluster may record the address although its reply is never saved here.
        directory.Replace(directory.MovingFile, "This machine has asked its cluster for another address.\n");
        return await client.MoveAsync(new MoveRequest(SigningRequests.Create(key, address), address.ToString()), cancellation);
    }

    // The identity is last. Until it is written, the next start asks again.
    private string Save(MoveGrant grant)
    {
        var machines = grant.Machines.ToLookup(machine => machine.Key == identity.Own.Key);
        var address = machines[true].FirstOrDefault()?.Address ?? throw OperationException.Conflict("this machine is being removed");
        var moved = identity with { Own = identity.Own with { Address = address }, Peers = [.. machines[false]] };
        _files.InstallReaddressed(grant.Issued, identity.Own.Key, time.GetUtcNow());
        if (grant.Revoked is { } revoked) _files.Install(revoked);

        // The cluster has answered, so etcd has a majority without this member. The machine adds a new one, as after a join.
        if (address != identity.Own.Address)
        {
            var etcd = new EtcdFiles(directory);
            etcd.SetAside();
            etcd.Save(EtcdSite.FirstMemoryOf(moved));
        }

        directory.WriteMoved(moved);
        return address;
    }
}
