using Gateway.FileSystem.Quotas;

namespace Gateway.FileSystem.Past;

/// <summary>A restore makes new directories. They get the quotas of those that they replace.</summary>
internal static class RestoredQuotas
{
    /// <summary>To be called before the restored directory is put in its place, so that no crash can lose a quota.</summary>
    public static async Task<FileStatus> CopyAsync(FileTree tree, NodeId replaced, NodeId made, CancellationToken cancellation)
    {
        foreach (var (id, account) in tree.Quotas.List())
        {
            // The root directory itself stays.
            if (id.Kind != QuotaKind.Directory || id.Number == NodeId.RootInode) continue;
            if (await tree.Paths.PathBelowAsync(replaced, tree.Paths.IdOf(id.Number), cancellation) is not { } path) continue;

            var twin = await tree.Paths.WalkAsync(made, path, NameMatch.Exact, null, cancellation);
            if (twin.Status == FileStatus.Unavailable) return twin.Status;
            if (twin is not { Status: FileStatus.Ok, Attributes.Type: NodeType.Directory }) continue;

            var status = await tree.Quotas.SetAsync(AccountId.OfDirectory(twin.Attributes.Node.Inode), account.Limits);
            if (status != FileStatus.Ok) return status;
        }

        return FileStatus.Ok;
    }
}
