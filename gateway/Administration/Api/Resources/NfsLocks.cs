using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Network.Sockets;
using Gateway.Nfs.Locks;

namespace Gateway.Administration.Api.Resources;

/// <summary>The locks of NFS hosts. A host that has crashed keeps its locks until they are released.</summary>
internal static class NfsLocks
{
    public static IEnumerable<LockReport> List(GatewayParts gateway) =>
        from served in gateway.Trees
        from held in List(served.Tree)
        select new LockReport(
            NfsClients.IdOf(gateway, held.Host), "NFS", "", held.Host, served.Volume, served.Tree.Paths.TextOf(held.Lock.Inode.Number),
            LockReport.RangeOf(held.Lock.Range), held.Lock.Exclusive);

    public static async Task<bool> TryReleaseAsync(GatewayParts gateway, string id)
    {
        var isFound = false;
        foreach (var (volume, tree) in gateway.Trees)
        {
            var clients = List(tree).Where(held => NfsClients.IdOf(gateway, held.Host) == id)
                .Select(held => held.Lock.Owner).DistinctBy(owner => Convert.ToHexString(owner.Client)).ToList();
            foreach (var owner in clients) ApiException.Require(await tree.Locks.ReleaseClientAsync(owner.Client), volume);
            isFound |= clients.Count > 0;
        }

        return isFound;
    }

    private static IEnumerable<(LockRequest Lock, string Host)> List(FileTree tree)
    {
        var names = ClientMonitors.ListNames(tree.Monitors);
        return tree.Locks.ListAll().Select(held => (
            held,
            names.GetValueOrDefault(Convert.ToHexString(held.Owner.Client)) ?? LockClient.AddressIn(held.Owner.Client).ToPlainText()));
    }
}
