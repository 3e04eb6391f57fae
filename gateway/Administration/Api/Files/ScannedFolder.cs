using System.Text;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>A directory that a <see cref="TreeScan"/> lists.</summary>
/// <param name="Root">The path of the request.</param>
/// <param name="Names">The path from there to the directory, as it is stored. Names need not be UTF-8.</param>
/// <param name="IsEnterable">If false, the caller may know only the names and types of the entries.</param>
internal sealed record ScannedFolder(InodeId Inode, string Root, byte[][] Names, bool IsEnterable)
{
    public byte[][] Names { get; } = Names;

    /// <summary>The path from <see cref="Root"/> to its entries, for display: empty, or with a slash at the end.</summary>
    public string Prefix { get; } = string.Concat(Names.Select(name => Encoding.UTF8.GetString(name) + "/"));

    /// <summary>The same within an archive.</summary>
    public string ArchivePrefix => field ??= string.Concat(Names.Select((name, at) => ArchiveNames.Of(name, isFirst: at == 0) + "/"));

    public static async Task<ScannedFolder> OpenAsync(FileVisit visit, string path)
    {
        var directory = (await visit.FindAsync(path)).Inode;
        var status = await EnterAsync(visit, directory);
        if (status != FileStatus.AccessDenied) ApiException.Require(status, path);
        return new ScannedFolder(directory, path, [], status == FileStatus.Ok);
    }

    /// <summary>Ok if the caller may look up names in a directory.</summary>
    public static async ValueTask<FileStatus> EnterAsync(FileVisit visit, InodeId directory) =>
        (await visit.Tree.Directories.LookupAsync(directory, "."u8, visit.Caller, visit.Aborted)).Status;

    /// <summary>The path of an entry from <see cref="Root"/>.</summary>
    public string PathOf(ReadOnlySpan<byte> name) => Prefix + Encoding.UTF8.GetString(name);

    /// <summary>Finds an entry in order to list or read it. It is found only if a request for its own path would find it too.</summary>
    public async ValueTask<LookupResult> FindAsync(FileVisit visit, byte[] name)
    {
        var found = await visit.Tree.Directories.LookupAsync(Inode, name, visit.Caller, visit.Aborted);

        // A file named .snapshots was removed meanwhile, and the name leads into the history now.
        if (found.Attributes.Into is not null) return found with { Status = FileStatus.NoEntry };
        if (found.Status != FileStatus.Ok || visit.Caller.IsRoot) return found;

        var walked = await visit.WalkAsync(Root, [.. Names, name]);
        if (walked.Status == FileStatus.Ok && walked.Attributes.Inode == found.Attributes.Inode) return found;
        return found with { Status = walked.Status == FileStatus.Unavailable ? walked.Status : FileStatus.AccessDenied };
    }
}
