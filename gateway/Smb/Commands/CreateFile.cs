using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>Opens files, directories and their streams for CREATE.</summary>
internal static class CreateFile
{
    public static async ValueTask<NtStatus> OpenAsync(CreateCall call)
    {
        // A directory has no content stream that could be named.
        if (call.Path.NamesData && (call.Options & CreateOptions.DirectoryFile) != 0)
            return NtStatus.NotADirectory;
        var status = CreateSettings.TryRead(call, out var descriptor, out var extendedAttributes);
        if (status == NtStatus.Success && call.Application is { } instance)
            status = await CloseFormerInstanceAsync(call, instance);
        if (status != NtStatus.Success)
            return status;
        var tree = call.Request.Tree;
        var persistent = await CreatePersistent.AskAsync(call);
        status = call.Request.Server.Opens.TryAdd(tree, out var added, persistent?.Id);
        if (added is not { } open)
            return status;
        var wait = new BreakWait(call.Request);
        var result = await OpenAsync(
            call,
            open,
            CreateTranslation.Describe(call, open, wait, descriptor, extendedAttributes) with { Persistent = persistent });
        if (result.Open is not { } file)
        {
            await open.CloseAsync();
            return wait.IsRefused ? wait.StatusOf(result.Status) : await CreateFailure.RespondAsync(call, result);
        }

        if (await IsUnsaidAppleStreamAsync(call, result))
        {
            await open.CloseAsync();
            await file.CloseAsync();
            return NtStatus.ObjectNameNotFound;
        }

        if (!open.TryConnect(file, (CreateAction)result.Action))
        {
            await file.CloseAsync();
            return NtStatus.FileClosed;
        }

        open.AppInstanceVersion = call.ApplicationVersion;
        open.AppInstanceId = call.Application;
        open.Durable = CreateDurable.Grant(call, file);
        CreateDurable.SaveLater(open, file);
        if (call.DurableV2 is { } durable && durable.CreateGuid != Guid.Empty)
            open.AwaitReplay(durable.CreateGuid);
        var attributes = await CreateSettings.AllocateAsync(call, result);
        CreateAnswer.Write(call, open, CreateAnswer.Of(call, open, file, attributes, result.MaximalAccess));
        call.Request.WhenAnswered(open.ReleaseBreaks);
        return NtStatus.Success;
    }

    // When the connection ends, the client may replay the CREATE on another one. So such a CREATE is cancelled only with its session or
    // tree.
    private static async ValueTask<OpenResult> OpenAsync(CreateCall call, SmbOpen open, OpenRequest asked)
    {
        var request = call.Request;
        var opens = call.Files.Opens;
        if (!request.MayOutliveConnection) return await opens.OpenAsync(asked, request.Aborted);

        var cancellation = request.Cancellation;
        var giveUp = () => cancellation.Mark()?.Cancel();
        open.OnClosing(giveUp);
        try
        {
            return await opens.OpenAsync(asked, request.Aborted);
        }
        finally
        {
            open.RemoveClosing(giveUp);
        }
    }

    /// <summary>True if a request that does not create streams has opened an empty one. For this client it does not exist.</summary>
    private static async ValueTask<bool> IsUnsaidAppleStreamAsync(CreateCall call, OpenResult result)
    {
        if (result.Open is not { IsStream: true } file) return false;

        var share = call.Request.Tree.Share;
        AppleStreams.Opened(share, file);
        if (call.Disposition != CreateDisposition.Open) return false;

        var size = result.Attributes.Size;
        return (size == 0 && call.Request.Session.IsApple && file.Deletion.MayRemoveStream)
            || !await AppleStreams.IsShownAsync(share, file.Tree.Reader, file.Inode, file.StreamName, size, file.Caller);
    }

    /// <summary>
    /// MS-SMB2 3.3.5.9.13: an application instance that has moved to another client takes over its file. The previous client's open is
    /// closed if the user may read the file. Returns FileForcedClosed if that open has a version and the request has no higher one.
    /// </summary>
    private static async ValueTask<NtStatus> CloseFormerInstanceAsync(CreateCall call, Guid instance)
    {
        foreach (var open in call.Request.Server.Opens.OfApplication(instance))
        {
            if (open.ClientGuid == call.Request.Connection.ClientGuid
                || open.Share != call.Request.Tree.Share
                || open.File is not { } file
                || !CaseFolding.AreEqual(file.StreamName.Span, call.Path.Stream.Span)
                || !await CreateNames.ReachAsync(call, file))
            {
                continue;
            }

            if (open.AppInstanceVersion is { } former && (call.ApplicationVersion is not { } version || version <= former))
                return NtStatus.FileForcedClosed;

            var (status, rights) = await OpenRights.GrantedAsync(file.Tree, file.File, null, call.Request.Tree.Token, call.Request.Aborted);
            if (status == FileStatus.Unavailable) return status.ToNtStatus();
            if (MayRead(rights)) await open.CloseAsync();
        }

        return NtStatus.Success;
    }

    private static bool MayRead(AccessMask rights) => ((rights | AccessMask.Synchronize) & AccessMask.FileRead) == AccessMask.FileRead;
}
