using System.Text;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// Lets users' data have a directory <c>.snapshots</c> of its own, as Snapper makes it. Programs that copy such data find the name taken,
/// so they write into it without making it. The real directory is made for them then, and hides the list of times.
/// </summary>
internal static class FolderClaim
{
    /// <summary>True if a change that was sent to the list of snapshots was meant for a real directory, and that exists now.</summary>
    public static ValueTask<bool> TryAsync(SnapshotFolder folder, TreeMutation refused) => refused switch
    {
        MakeMutation make => TryByNameAsync(folder.Trees.Present, folder.Directory, make.Name, make.Caller),
        SetAttributesMutation => TryAsync(folder.Trees.Present, folder.Directory, refused.Caller),
        _ => ValueTask.FromResult(false),
    };

    /// <summary>
    /// For a client that makes a name in <c>.snapshots</c>. That may be a mistake, so it counts only where there is no past to hide. File
    /// managers leave their own files in every directory that they show.
    /// </summary>
    public static async ValueTask<bool> TryByNameAsync(FileTree present, InodeId directory, ReadOnlyMemory<byte> name, Caller caller)
    {
        var isLitter = name.Span is [(byte)'.', ..] || Ascii.EqualsIgnoreCase(name.Span, "Thumbs.db"u8)
            || Ascii.EqualsIgnoreCase(name.Span, "desktop.ini"u8);
        var history = present.History!;
        return !isLitter && history.ListVersions(directory, isDirectory: true, 1) is []
            && history.ListDeleted(directory, 1) is (FileStatus.Ok, []) && await TryAsync(present, directory, caller);
    }

    /// <summary>For a client that sets the attributes of <c>.snapshots</c>. It needs the right to make a directory there.</summary>
    public static async ValueTask<bool> TryAsync(FileTree present, InodeId directory, Caller caller)
    {
        if (!present.View.TryDescribe(directory, out var above)) return false;

        var changes = new AttributeChanges { Mode = above.Mode };
        var made = await present.Inodes.MakeDirectoryAsync(
            directory, FolderNames.Snapshots.ToArray(), changes, caller with { IsTrusted = false, Through = null });
        return made.Status is FileStatus.Ok or FileStatus.Exists;
    }
}
