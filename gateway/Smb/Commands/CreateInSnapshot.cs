using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>CREATE in a share whose directory is a snapshot, or is inside one.</summary>
internal static class CreateInSnapshot
{
    /// <summary>Looks up the snapshot each time: it may have been deleted, or recreated with the same name.</summary>
    public static async ValueTask<NtStatus> OpenAsync(CreateCall call)
    {
        // The share shows one point in time, and gives no access to others.
        if (call.Contexts.Snapshot is not null) return NtStatus.ObjectNameNotFound;
        if ((call.Options & CreateOptions.DeleteOnClose) != 0) return NtStatus.MediaWriteProtected;

        var root = await call.Request.Tree.Share.FindRootAsync(call.Request.Aborted);
        if (root.Status == FileStatus.Unavailable) return CreateInHistory.Translate(root.Status);
        if (root.Status != FileStatus.Ok || !root.Tree.IsHistorical) return NtStatus.ObjectPathNotFound;

        call.Past = new HistoryPlace(root.Tree, root.Inode, call.Path.Names);
        return await CreateCommand.OpenAsync(call);
    }
}
