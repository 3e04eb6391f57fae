using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>CREATE (MS-SMB2 3.3.5.9): opens, creates or overwrites a file, directory or stream, or opens a pipe.</summary>
internal static class CreateCommand
{
    public static ValueTask<NtStatus> RunAsync(SmbRequest request)
    {
        if (!CreateRequest.TryParse(request.Message.Span, out var asked)
            || !CreateContexts.TryParse(asked.Contexts, out var contexts))
        {
            return ValueTask.FromResult(NtStatus.InvalidParameter);
        }

        var call = new CreateCall(request, asked, contexts);
        var status = call.CheckContexts();
        if (status != NtStatus.Success)
            return ValueTask.FromResult(status);
        if (request.Tree.IsPipe)
            return CreatePipe.OpenAsync(call);
        if (call.IsReconnect)
            return CreateReconnect.OpenAsync(call);
        status = call.CheckFields();
        if (status != NtStatus.Success)
            return ValueTask.FromResult(status);
        if (request.Tree.IsSnapshot)
            return OpenInSnapshotAsync(call);
        return CreateInHistory.IsMeant(call) ? CreateInHistory.OpenAsync(call) : OpenAsync(call);
    }

    /// <summary>Opens a file once its file system is known.</summary>
    public static ValueTask<NtStatus> OpenAsync(CreateCall call) =>
        call.DurableV2 is { } durable && durable.CreateGuid != Guid.Empty
            ? CreateReplay.OpenAsync(call, durable.CreateGuid)
            : CreateFile.OpenAsync(call);

    /// <summary>Looks up the snapshot each time: it may have been deleted, or recreated with the same name.</summary>
    private static async ValueTask<NtStatus> OpenInSnapshotAsync(CreateCall call)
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
