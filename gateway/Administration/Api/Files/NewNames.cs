using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Finds the names that a directory has now, and did not have at a point in time.</summary>
internal sealed class NewNames(FileVisit present, FileVisit past, EntryAction take)
{
    private const int EntriesPerPage = 1000;

    /// <param name="lastCookie">Of the last entry at that time.</param>
    /// <returns>False if the deadline came first.</returns>
    public async Task<bool> FindAsync(ScannedFolder then, ulong lastCookie, Deadline deadline)
    {
        var found = await present.WalkAsync(then.Root);
        if (found.Status is FileStatus.Unavailable or FileStatus.AccessDenied) ApiException.Require(found.Status, then.Root);
        if (found is not { Status: FileStatus.Ok, Attributes.Type: InodeType.Directory } || !then.IsEnterable) return true;

        // Cookies only grow, so older entries of the same directory need no lookup.
        var now = await ScannedFolder.OpenAsync(present, then.Root);
        var after = now.Inode == then.Inode ? lastCookie : 0;
        while (!deadline.HasPassed)
        {
            var page = await DirectoryPage.ReadAsync(present, now.Inode, after, EntriesPerPage, then.Root);
            foreach (var (name, attributes) in page.Entries)
            {
                var old = await past.Tree.Directories.LookupAsync(then.Inode, name, past.Caller, past.Aborted);
                if (old.Status == FileStatus.NoEntry) Pass(now, name, attributes);
                else ApiException.Require(old.Status, then.Root);
            }

            if (page.Next is not { } next) return true;
            after = next;
        }

        return false;
    }

    private void Pass(ScannedFolder now, byte[] name, InodeAttributes attributes)
    {
        var known = now.IsEnterable ? attributes : (InodeAttributes?)null;
        take(now, new DirectoryEntry { Name = name, Type = attributes.Type, Attributes = known, FileId = 0, Cookie = 0 });
    }
}
