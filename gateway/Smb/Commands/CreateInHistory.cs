using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Commands;

/// <summary>CREATE of an earlier version: at the time of the context TWrp (MS-SMB2 2.2.13.2.7), or at one that the path names.</summary>
internal static class CreateInHistory
{
    public static bool IsMeant(CreateCall call) => call.Contexts.Snapshot is not null || HistoryPath.IsMeant(call.Path.Names);

    public static async ValueTask<NtStatus> OpenAsync(CreateCall call)
    {
        // Every device is a guest, and would find what users have fetched and deleted.
        if (call.Request.Session.IsAnonymous)
            return call.Contexts.Snapshot is null ? await CreateCommand.OpenAsync(call) : NtStatus.ObjectNameNotFound;

        var history = call.Request.Tree.Files.History!;
        var (status, place) = call.Contexts.Snapshot is { } time ? FindAt(call, history, time) : await FindAsync(call);
        if (status == FileStatus.Ok)
        {
            if (await TryClaimAsync(call, place)) place = null;
            call.Past = place;
            return place is not null && (call.Options & CreateOptions.DeleteOnClose) != 0
                ? NtStatus.MediaWriteProtected
                : await CreateCommand.OpenAsync(call);
        }

        if (call.Contexts.Snapshot is not null || !Makes(call.Disposition)) return Translate(status);

        // Without history, this is an ordinary name.
        return history.IsKept ? NtStatus.MediaWriteProtected : await CreateCommand.OpenAsync(call);
    }

    /// <summary>Translates a failure to open an earlier version.</summary>
    public static NtStatus Translate(FileStatus status) => status switch
    {
        // The starting directory of the path did not exist then.
        FileStatus.Stale => NtStatus.ObjectNameNotFound,

        // The history is still loading. The client must retry (MS-SMB2 3.2.5.7 and 3.3.4.4).
        FileStatus.Unavailable => NtStatus.ServerUnavailable,
        _ => status.ToNtStatus(),
    };

    /// <summary>
    /// An open of <c>.snapshots</c> that can do nothing but set attributes is meant for a real directory, see <see cref="FolderClaim"/>. It
    /// is created now, because the open cannot move there later. File managers ask for more rights, and get the list of times.
    /// </summary>
    private static ValueTask<bool> TryClaimAsync(CreateCall call, HistoryPlace? place)
    {
        var tree = call.Request.Tree;
        var onlySets = ((AccessMask)call.Access & ~(AccessMask.ReadAttributes | AccessMask.Synchronize)) == AccessMask.WriteAttributes;
        return onlySets && !tree.Share.IsReadOnly && place?.Tree.Origin?.Folder is SnapshotFolder folder
            && Ascii.EqualsIgnoreCase(call.Path.Names[^1].Span, FolderNames.Snapshots)
            ? FolderClaim.TryAsync(tree.Files, folder.Directory, tree.Token.Caller)
            : new(false);
    }

    private static bool Makes(CreateDisposition disposition) =>
        disposition is not (CreateDisposition.Open or CreateDisposition.Overwrite);

    private static (FileStatus Status, HistoryPlace? Place) FindAt(CreateCall call, TreeHistory history, ulong fileTime) =>
        fileTime <= long.MaxValue && history.At(SmbAttributes.ToTimestamp((long)fileTime).Seconds) is { } files
            ? (FileStatus.Ok, new HistoryPlace(files, call.Request.Tree.Root, call.Path.Names))
            : (FileStatus.NoEntry, null);

    private static ValueTask<(FileStatus Status, HistoryPlace? Place)> FindAsync(CreateCall call)
    {
        var tree = call.Request.Tree;
        var path = new HistoryPath(tree.Files, tree.Root, call.Path.Names, tree.Token, tree.Share.FollowsLinks)
        {
            Match = AppleNames.MatchOf(call.Request.Session),
            MayCreate = Makes(call.Disposition) && !tree.Share.IsReadOnly,
        };
        return path.FindAsync(makes: call.Disposition == CreateDisposition.Create, call.Request.Aborted);
    }
}
