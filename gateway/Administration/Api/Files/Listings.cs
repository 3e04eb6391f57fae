using System.Text;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>Lists directories. An earlier version is compared with the current one.</summary>
internal static class Listings
{
    private const int EntriesMax = 1000;

    public static async Task<Listing> ListAsync(ApiCall call)
    {
        var (present, path, limit) = (FileVisit.Of(call), call["path"], call.ReadLimit(EntriesMax, EntriesMax));
        var visit = present.At(FileVisit.ReadAt(call));
        var (directory, _, _, isEnterable) = await ScannedFolder.OpenAsync(visit, path);
        var page = await DirectoryPage.ReadAsync(visit, directory, call.Read("after", 0UL), limit, path);
        if (!isEnterable) return new Listing(page.Entries.ConvertAll(DescribeName), page.Next);
        await call.Gateway.Users.Lookup.LearnAsync(page.Entries.Select(entry => entry.Attributes.Uid), call.Aborted);
        if (!visit.Tree.IsHistorical) return new Listing(page.Entries.ConvertAll(entry => Describe(call, entry, null)), page.Next);

        var now = await present.WalkAsync(path);
        if (now.Status is FileStatus.Unavailable or FileStatus.AccessDenied) ApiException.Require(now.Status, path);
        if (now is not { Status: FileStatus.Ok, Attributes.Type: InodeType.Directory })
            return new Listing(page.Entries.ConvertAll(entry => Describe(call, entry, Fate.Deleted)), page.Next);

        var entries = new List<FileEntry>();
        foreach (var entry in page.Entries) entries.Add(Describe(call, entry, await CompareAsync(present, now.Attributes.Inode, entry)));
        if (page.Next is not null) return new Listing(entries, page.Next);

        foreach (var entry in (await DirectoryPage.ReadAsync(present, now.Attributes.Inode, 0, EntriesMax, path)).Entries)
        {
            if (await CompareAsync(visit, directory, entry) == Fate.Deleted) entries.Add(Describe(call, entry, Fate.New));
        }

        return new Listing(entries, null);
    }

    public static async Task<Fate> CompareAsync(FileVisit other, InodeId directory, (byte[] Name, InodeAttributes Attributes) entry)
    {
        var found = await other.Tree.Directories.LookupAsync(directory, entry.Name, other.Caller, other.Aborted);
        if (found.Status == FileStatus.NoEntry) return Fate.Deleted;

        ApiException.Require(found.Status, Encoding.UTF8.GetString(entry.Name));
        var (one, two) = (entry.Attributes, found.Attributes);
        return (one.Type, one.Size, one.ModifyTime) == (two.Type, two.Size, two.ModifyTime) ? Fate.Same : Fate.Changed;
    }

    private static FileEntry DescribeName((byte[] Name, InodeAttributes Attributes) entry) =>
        FileEntry.OfName(Encoding.UTF8.GetString(entry.Name), entry.Attributes.Type);

    private static FileEntry Describe(ApiCall call, (byte[] Name, InodeAttributes Attributes) entry, Fate? fate) =>
        FileEntry.Of(call, Encoding.UTF8.GetString(entry.Name), entry.Attributes, fate);
}

/// <param name="Next">The value of <c>after</c> for the next page. Null on the last page.</param>
internal sealed record Listing(IReadOnlyList<FileEntry> Items, ulong? Next);

/// <param name="Name">The name in the directory. With <c>below</c>, the path from it.</param>
/// <param name="Type">The type of the file.</param>
/// <param name="Bytes">The size.</param>
/// <param name="Owner">A user name, or a uid that no user has. Empty if you may not enter the directory: size and time are then 0.</param>
/// <param name="Modified">The time of the last write.</param>
/// <param name="Fate">With <c>at</c>: what has happened to the name since then.</param>
internal sealed record FileEntry(string Name, InodeType Type, long Bytes, string Owner, DateTimeOffset Modified, Fate? Fate)
{
    public static FileEntry Of(ApiCall call, string name, in InodeAttributes inode, Fate? fate)
    {
        var second =
            Math.Clamp(inode.ModifyTime.Seconds, DateTimeOffset.MinValue.ToUnixTimeSeconds(), DateTimeOffset.MaxValue.ToUnixTimeSeconds());
        var owner = call.Gateway.Users.Lookup.NameOf(inode.Uid);
        return new FileEntry(name, inode.Type, inode.Size, owner, DateTimeOffset.FromUnixTimeSeconds(second), fate);
    }

    /// <summary>For a caller that may list the directory but not enter it.</summary>
    public static FileEntry OfName(string name, InodeType type) => new(name, type, 0, "", DateTimeOffset.UnixEpoch, null);
}

/// <summary>How an entry has changed since a point in time, judged by type, size and time of the last write.</summary>
internal enum Fate
{
    Same,
    Changed,
    Deleted,
    New,
}
