using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>Reads the attributes of the entries of a page. Those of an earlier version are compared with the current ones.</summary>
/// <param name="listed">The present, or a point in time.</param>
internal sealed class EntryDescriptions(ApiCall call, FileVisit present, FileVisit listed)
{
    /// <summary>Leaves out the entries that have been removed since the scan.</summary>
    public async Task<List<FileEntry>> DescribeAsync(IEnumerable<ChosenEntry> entries)
    {
        var (found, names) = (new List<(FileEntry Entry, uint? Owner)>(), call.Gateway.Users.Lookup);
        foreach (var entry in entries)
        {
            if (await DescribeAsync(entry) is { } one) found.Add(one);
        }

        await names.LearnAsync(found.Select(one => one.Owner).OfType<uint>(), call.Aborted);
        return found.ConvertAll(one => one.Owner is { } uid ? one.Entry with { Owner = names.NameOf(uid) } : one.Entry);
    }

    private async Task<(FileEntry Entry, uint? Owner)?> DescribeAsync(ChosenEntry entry)
    {
        var (visit, name) = (entry.IsNew ? present : listed, entry.Folder.PathOf(entry.Name));
        var found = await visit.Tree.Directories.LookupAsync(entry.Folder.Inode, entry.Name, visit.Caller, visit.Aborted);
        if (found.Status is FileStatus.NoEntry or FileStatus.Stale) return null;
        if (found.Status == FileStatus.AccessDenied) return (FileEntry.OfName(name, entry.Type), null);

        ApiException.Require(found.Status, name);
        var fate = entry.IsNew ? Fate.New : visit.Tree.IsHistorical ? await CompareAsync(entry, found.Attributes) : null;
        return (FileEntry.Of(call, name, found.Attributes, fate), found.Attributes.Uid);
    }

    private async Task<Fate?> CompareAsync(ChosenEntry entry, InodeAttributes then)
    {
        var now = await present.WalkAsync(entry.Folder.Root, entry.Folder.Names);
        if (now.Status == FileStatus.Unavailable) ApiException.Require(now.Status, entry.Folder.Root);
        if (now.Status == FileStatus.AccessDenied) return null;

        return now is { Status: FileStatus.Ok, Attributes.Type: InodeType.Directory }
            ? await Listings.CompareAsync(present, now.Attributes.Inode, (entry.Name, then))
            : Fate.Deleted;
    }
}
