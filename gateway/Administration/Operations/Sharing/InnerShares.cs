using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Finds the shares and exports that a new limit would reach. Their users need not be on its list (ADR 56).</summary>
internal sealed class InnerShares(GatewayParts gateway, string volume, FileTree tree)
{
    /// <summary>One warning for each that is below the top of the job, and below no other limit there.</summary>
    public async Task<List<string>> WarnAsync(PermissionJob job, CancellationToken cancellation)
    {
        var shares = gateway.Options.Smb.Shares.Where(one => one.Volume == volume).Select(one => ($"share {one.Name}", one.Directory));
        var exports = gateway.Options.Exports.Where(one => one.Volume == volume).Select(one => ($"export {one.Path}", one.Directory));
        var (top, around, warnings) = (PathNames.Of(job.Path), tree.Security.FindLimit(job.Top), new List<string>());
        foreach (var (name, directory) in shares.Concat(exports))
        {
            if (PathNames.Of(directory) is var names && (names.Length == top.Length || !names.AsSpan().StartsWith(top))) continue;

            var root = await RootWalk.FindAsync(tree, PathNames.Split(directory), cancellation);
            if (root.Status == FileStatus.Unavailable) FileErrors.Require(root.Status, directory);
            if (root.Status == FileStatus.Ok && root.Tree == tree && tree.Security.FindLimit(root.Inode) == around)
                warnings.Add($"the ACL of {job.Path} will also limit the {name}, which is in it");
        }

        return warnings;
    }
}
