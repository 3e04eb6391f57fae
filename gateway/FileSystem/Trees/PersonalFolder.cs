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
    private const int PageEntries = 256;

    /// <summary>A limit of this size came from the share, and follows it.</summary>
    public long FormerQuotaBytes { get; init; }

    /// <summary>Changes the limit of the existing folders of users who cannot be listed. False if it must be repeated.</summary>
    public static async Task<bool> LimitAllAsync(ServedRoot parent, Func<uint, bool> isOwner, long formerBytes, long bytes)
    {
        for (ulong? cookie = 0; cookie is { } first;)
        {
            foreach (var inode in List(parent, isOwner, first, out cookie))
            {
                if (await LimitAsync(parent.Tree, inode, formerBytes, bytes) == FileStatus.Unavailable) return false;
            }
        }

        return true;
    }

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
        var status = tree.IsHistorical ? FileStatus.Ok : await LimitAsync(tree, inode.Number, FormerQuotaBytes, QuotaBytes);
        return new ServedRoot(status, tree, inode, inode);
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

    private static List<ulong> List(ServedRoot parent, Func<uint, bool> isOwner, ulong cookie, out ulong? next)
    {
        using var rows = parent.Tree.Store.OpenSnapshot();
        var entries = InodeRows.ListEntries(rows, parent.Inode.Number, PageEntries, cookie);
        next = entries.Count == PageEntries ? entries[^1].Link.Cookie + 1 : null;
        return entries.ConvertAll(entry => entry.Link.Inode)
            .FindAll(number => InodeRows.TryGet(rows, number, out var inode) && inode.IsDirectory && isOwner(inode.Uid));
    }

    private static async Task<FileStatus> LimitAsync(FileTree tree, ulong inode, long formerBytes, long bytes)
    {
        var account = AccountId.OfDirectory(inode);
        var limits = tree.Quotas.Get(account).Limits;
        var isDue = limits.HardBytes != bytes && (limits.HardBytes == 0 || limits.HardBytes == formerBytes);
        return isDue ? await tree.Quotas.SetAsync(account, limits with { HardBytes = bytes }) : FileStatus.Ok;
    }
}
