using System.Text;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>The private directory of one user in a share that has one for each.</summary>
/// <param name="QuotaBytes">The limit that it gets while it has none; 0 for none.</param>
internal sealed record PersonalFolder(string Name, uint Uid, uint Gid, long QuotaBytes)
{
    private const uint OwnerOnly = 0x1C0;

    /// <summary>A limit of this size came from the share, and follows it.</summary>
    public long FormerQuotaBytes { get; init; }

    /// <summary>Creates it unless it exists. Safe to call concurrently, and again after any failure.</summary>
    /// <returns>AccessDenied if it belongs to somebody else, such as an earlier user of the same name.</returns>
    public async Task<ServedRoot> EnsureAsync(ServedRoot parent, CancellationToken cancellation)
    {
        var (tree, name) = (parent.Tree, Encoding.UTF8.GetBytes(Name));
        var found = await tree.Directories.LookupAsync(parent.Inode, name, Caller.Root, cancellation);
        if (found.Status == FileStatus.NoEntry && !tree.IsHistorical)
        {
            var made = await MakeAsync(tree, parent.Inode, name, cancellation);
            if (made is not (FileStatus.Ok or FileStatus.Exists)) return parent with { Status = made };

            found = await tree.Directories.LookupAsync(parent.Inode, name, Caller.Root, cancellation);
        }

        if (found.Status != FileStatus.Ok) return parent with { Status = found.Status };
        if (found.Attributes.Type != InodeType.Directory || found.Attributes.Uid != Uid)
            return parent with { Status = FileStatus.AccessDenied };

        var inode = found.Attributes.Inode;
        return new ServedRoot(tree.IsHistorical ? FileStatus.Ok : await LimitAsync(tree, inode), tree, inode, inode);
    }

    private async Task<FileStatus> MakeAsync(FileTree tree, InodeId parent, byte[] name, CancellationToken cancellation)
    {
        var draft = new NewInode { Directory = parent, Name = name, Type = InodeType.Directory, Mode = OwnerOnly, Uid = Uid, Gid = Gid };
        var made = await tree.Inodes.MakeAsync(draft, Caller.Root, cancellation);
        if (made.Status != FileStatus.Ok) return made.Status;

        // The entries that it has inherited grant nothing with this mode, but a chmod would wake them.
        var none = new PosixAclChanges { SetsAccess = true, Access = PosixAcl.OfMode(OwnerOnly), SetsDefault = true };
        return (await tree.Security.SetPosixAclsAsync(made.Inode.After!.Value.Inode, none, Caller.Root, null, cancellation)).Status;
    }

    private async Task<FileStatus> LimitAsync(FileTree tree, InodeId inode)
    {
        var account = AccountId.OfDirectory(inode.Number);
        var limits = tree.Quotas.Get(account).Limits;
        var isDue = limits.HardBytes != QuotaBytes && (limits.HardBytes == 0 || limits.HardBytes == FormerQuotaBytes);
        return isDue ? await tree.Quotas.SetAsync(account, limits with { HardBytes = QuotaBytes }) : FileStatus.Ok;
    }
}
