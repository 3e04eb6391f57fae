using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Network.Sockets;
using Gateway.Nfs.Locks;

namespace Gateway.Administration.Api.Resources;

/// <summary>The hosts that use NFS at this gateway, and their locks. One that has crashed keeps them until they are released.</summary>
internal static class NfsClients
{
    public static IEnumerable<ClientReport> List(GatewayParts gateway) =>
        from peer in gateway.Server.Protocols?.NfsPeers ?? []
        where peer.Calls > 0
        group peer by peer.Address into host
        let users = host.SelectMany(peer => peer.Admissions).Select(admission => admission.Caller.Uid).Distinct().Order()
        select new ClientReport(
            IdOf(gateway, host.Key.ToPlainText()), "NFS 3", string.Join(", ", users.Select(gateway.Users.Lookup.NameOf)),
            host.Key.ToString(), "",
            gateway.Time.GetUtcNow() - gateway.Time.GetElapsedTime(host.Min(peer => peer.FirstCallTimestamp)), 0,
            host.Sum(peer => peer.Calls));

    public static string IdOf(GatewayParts gateway, string host) => $"{gateway.Options.Name}:{host}";

    public static IEnumerable<LockReport> ListLocks(GatewayParts gateway) =>
        from served in gateway.Trees
        from held in ListLocks(served.Tree)
        select new LockReport(
            IdOf(gateway, held.Host), "NFS", "", held.Host, served.Volume, served.Tree.Paths.TextOf(held.Lock.Inode.Number),
            LockReport.RangeOf(held.Lock.Range), held.Lock.Exclusive);

    public static async Task<bool> TryReleaseLocksAsync(GatewayParts gateway, string id)
    {
        var isFound = false;
        foreach (var (volume, tree) in gateway.Trees)
        {
            var clients = ListLocks(tree).Where(held => IdOf(gateway, held.Host) == id)
                .Select(held => held.Lock.Owner).DistinctBy(owner => Convert.ToHexString(owner.Client)).ToList();
            foreach (var owner in clients) ApiException.Require(await tree.Locks.ReleaseClientAsync(owner.Client), volume);
            isFound |= clients.Count > 0;
        }

        return isFound;
    }

    private static IEnumerable<(LockRequest Lock, string Host)> ListLocks(FileTree tree)
    {
        var names = ClientMonitors.ListNames(tree.Monitors);
        return tree.Locks.ListAll().Select(held => (
            held,
            names.GetValueOrDefault(Convert.ToHexString(held.Owner.Client)) ?? LockClient.AddressIn(held.Owner.Client).ToPlainText()));
    }
}
