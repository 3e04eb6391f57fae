using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Locks;

namespace Gateway.Administration.Operations.Claims;

/// <summary>The NLM locks that were taken under one host name, from any address.</summary>
internal static class HostLocks
{
    public static async Task ReleaseAsync(FileTree tree, string hostName, CancellationToken cancellation)
    {
        var host = Encoding.UTF8.GetBytes(hostName);

        // A host that only waits for a lock is monitored, and one that came when the list of monitors was full only has locks.
        var clients = tree.Monitors.List().Select(one => one.Name).Concat(tree.Locks.ListAll().Select(held => held.Owner.Client.ToArray()))
            .DistinctBy(Convert.ToHexString).Where(key => new LockClient(LockClient.AddressIn(key), host).Key.SequenceEqual(key)).ToList();
        foreach (var client in clients) ClaimErrors.Require(await tree.Locks.ReleaseClientAsync(client.AsSpan(), cancellation));
        if (!await tree.ConfirmOwnedAsync(cancellation)) ClaimErrors.Require(FileStatus.Unavailable);
    }
}
