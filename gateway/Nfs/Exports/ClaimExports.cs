using System.Net;
using System.Text;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;

namespace Gateway.Nfs.Exports;

/// <summary>Derives the export of a claim from a path or a handle, so that none is configured or listed (ADR 48). Immutable.</summary>
/// <param name="machines">The addresses that may use all claims.</param>
internal sealed class ClaimExports(IReadOnlySet<IPAddress> machines)
{
    /// <summary>No volume has this name, so no default export has it either.</summary>
    private const string Top = ".claims";

    public static ClaimExports None { get; } = new(new HashSet<IPAddress>());

    public static string PathOf(string volume, string claim) => $"/{Top}/{volume}/{claim}";

    /// <summary>Null unless the path has the form of <see cref="PathOf"/>.</summary>
    public static (string Volume, string Claim)? Parse(IReadOnlyList<byte[]> path) =>
        path.Select(Encoding.UTF8.GetString).ToList() is [Top, var volume, var claim] && ClaimName.IsValid(claim) ? (volume, claim) : null;

    /// <summary>The ids of configured exports are odd, and inode numbers are never reused.</summary>
    public static ulong IdOf(ulong directory) => directory << 1;

    /// <summary>The inode of the claim; 0 for the id of another export, and for an unbound handle.</summary>
    public static ulong DirectoryOf(ulong exportId) => (exportId & 1) == 0 ? exportId >> 1 : 0;

    /// <summary>Null unless the directory is that of a claim which is ready.</summary>
    public static Export? Find(FileTree tree, ulong directory) =>
        tree.Claims.Table.FindReady(directory) is { } name ? new Export(tree, name, directory) : null;

    public static Export? Find(FileTree tree, string name) =>
        tree.Claims.Table.Find(name).Claim is { } claim ? Find(tree, claim.Directory) : null;

    public static bool IsRemoved(FileTree tree, ulong exportId) =>
        DirectoryOf(exportId) is > 0 and var directory && tree.Claims.Table.FindReady(directory) is null;

    public bool Admits(RpcPeer peer) => machines.Contains(peer.Address);
}
