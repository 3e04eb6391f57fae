namespace Gateway.FileSystem.Opens;

/// <summary>Gives a new open the oplock or lease that other opens allow.</summary>
internal static class CachingGrant
{
    /// <summary>Under the lock of the file.</summary>
    public static void Give(Open open, OpenRequest request, in Others others)
    {
        var asked = request.Caching;
        var content = open.Content;
        if (asked.Level == OplockLevel.None) return;

        // Directories get only leases of version 2 (MS-SMB2 3.3.5.9.11); an oplock on one makes Windows hang.
        if (open.IsDirectory && asked.Version < 2) return;

        var granted = open.Tree.Locks.Inodes.ForbidsCaching(content.Inode)
            ? LeaseState.None
            : CachingRules.Granted(content, asked, others, open.IsDirectory);
        if (asked.Level != OplockLevel.Lease)
        {
            open.Caching.Grant(CachingRules.LevelOf(granted));
            return;
        }

        var lease = content.Leases.Find(known => known.Key == asked.Key && known.Client == request.Client);
        if (lease is not null)
        {
            // Directories have no write caching, whatever is requested.
            lease.Upgrade(open.IsDirectory ? asked.State & ~LeaseState.Write : asked.State, granted);
        }
        else
        {
            lease = new Lease(content, request.Client, asked, granted);
            if (!open.Table.TryRemember(lease)) return;
            content.Leases.Add(lease);
        }

        open.Caching.Grant(lease);
    }
}
