using System.Text;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;

namespace Gateway.FileSystem.Trees;

/// <summary>
/// Lets user data contain a real directory <c>.snapshots</c>, as Snapper creates it. Programs that copy such data find that the name
/// exists, and write into it without creating it. The real directory is then created for them, and hides the virtual one.
/// </summary>
internal static class FolderClaim
{
    /// <summary>True if a change that was sent to the virtual directory was meant for a real one, and that exists now.</summary>
    public static ValueTask<bool> TryAsync(SnapshotFolder folder, TreeMutation refused) => refused switch
    {
        MakeMutation make => TryByNameAsync(folder.Trees.Present, folder.Directory, make.Name, make.Caller),
        SetAttributesMutation => TryAsync(folder.Trees.Present, folder.Directory, refused.Caller),
        _ => ValueTask.FromResult(false),
    };

    /// <summary>
    /// For a client that creates a name in <c>.snapshots</c>. That may be a mistake, so it counts only where no history would be hidden.
    /// Files that file managers leave in every directory that they show do not count.
    /// </summary>
    public static async ValueTask<bool> TryByNameAsync(FileTree present, InodeId directory, ReadOnlyMemory<byte> name, Caller caller)
    {
        var isLitter = name.Span is [(byte)'.', ..] || Ascii.EqualsIgnoreCase(name.Span, "Thumbs.db"u8)
            || Ascii.EqualsIgnoreCase(name.Span, "desktop.ini"u8);
        var history = present.History!;
        return !isLitter && history.ListVersions(directory, isDirectory: true, 1) is []
            && history.ListDeleted(directory, 1) is (FileStatus.Ok, []) && await TryAsync(present, directory, caller);
    }

    /// <summary>For a client that sets the attributes of <c>.snapshots</c>. It needs the right to create a directory there.</summary>
    public static async ValueTask<bool> TryAsync(FileTree present, InodeId directory, Caller caller)
    {
        if (!present.View.TryDescribe(directory, out var above)) return false;

        var changes = new AttributeChanges { Mode = above.Mode };
        var made = await present.Inodes.MakeDirectoryAsync(
            directory, FolderNames.Snapshots.ToArray(), changes, caller with { IsTrusted = false, Through = null });
        return made.Status is FileStatus.Ok or FileStatus.Exists;
    }
}
