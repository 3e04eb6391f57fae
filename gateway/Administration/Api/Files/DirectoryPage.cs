using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Some entries of a directory, with their attributes.</summary>
internal sealed class DirectoryPage(int max) : DirectoryVisitor
{
    public List<(byte[] Name, InodeAttributes Attributes)> Entries { get; } = [];

    /// <summary>The cookie of the next page; null at the end.</summary>
    public ulong? Next { get; private set; }

    public override bool WantsAttributes => true;

    public static async Task<DirectoryPage> ReadAsync(FileVisit visit, InodeId directory, ulong after, int max, string path)
    {
        var page = new DirectoryPage(max);
        var read = await visit.Tree.Directories.ListAsync(
            directory, Math.Max(after, FileSystemLimits.CookieOfParent), page, visit.Caller, visit.Aborted);
        ApiException.Require(read.Status, path);
        if (read.EndOfDirectory) page.Next = null;
        return page;
    }

    public override bool Visit(in DirectoryEntry entry)
    {
        if (Entries.Count == max) return false;

        Entries.Add((entry.Name.ToArray(), entry.Attributes!.Value));
        Next = entry.Cookie;
        return true;
    }
}
