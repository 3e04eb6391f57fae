using System.Net;
using Gateway.FileSystem.Locks;
using Gateway.Hosting;
using Gateway.Nfs.Locks;
using Gateway.Sockets;

namespace Gateway.Api.Resources;

/// <summary>
/// The hosts that use NFS at this gateway, and their locks. A host that has crashed keeps its locks until they are released.
/// </summary>
internal static class NfsClients
{
    public static IEnumerable<ClientReport> List(GatewayParts gateway) =>
        from peer in gateway.Server.Protocols?.NfsPeers ?? []
        where peer.Calls > 0
        group peer by peer.Address into host
        let users = host.SelectMany(peer => peer.Admissions).Select(admission => admission.Caller.Uid).Distinct().Order()
        select new ClientReport(
            IdOf(gateway, host.Key), "NFS 3", string.Join(", ", users.Select(gateway.Users.Known.Newest.NameOf)), host.Key.ToString(), "",
            gateway.Time.GetUtcNow() - gateway.Time.GetElapsedTime(host.Min(peer => peer.FirstCallTimestamp)), 0,
            host.Sum(peer => peer.Calls));

    public static IEnumerable<LockReport> ListLocks(GatewayParts gateway) =>
        from served in gateway.Trees
        from held in served.Tree.Locks.ListAll()
        select new LockReport(
            IdOf(gateway, AddressOf(held)), "NFS", "", AddressOf(held).ToPlainText(), served.Volume,
            served.Tree.Paths.TextOf(held.Inode.Number),
            LockReport.RangeOf(held.Range), held.Exclusive);

    public static async Task<bool> TryReleaseAsync(GatewayParts gateway, string id)
    {
        var isFound = false;
        foreach (var (volume, tree) in gateway.Trees)
        {
            var clients = tree.Locks.ListAll().Where(held => IdOf(gateway, AddressOf(held)) == id)
                .Select(held => held.Owner).DistinctBy(owner => Convert.ToHexString(owner.Client)).ToList();
            foreach (var owner in clients) ApiException.Require(await tree.Locks.ReleaseClientAsync(owner.Client), volume);
            isFound |= clients.Count > 0;
        }

        return isFound;
    }

    private static IPAddress AddressOf(LockRequest held) => LockClient.AddressIn(held.Owner.Client);

    private static string IdOf(GatewayParts gateway, IPAddress host) => $"{gateway.Options.Name}:{host.ToPlainText()}";
}
