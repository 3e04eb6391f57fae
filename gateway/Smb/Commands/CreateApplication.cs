using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>Applications that move from client to client, as virtual machines do.</summary>
internal static class CreateApplication
{
    /// <summary>
    /// MS-SMB2 3.3.5.9.13: an application instance that has moved to another client takes over its file. The previous client's open is
    /// closed if the user may read the file. Returns FileForcedClosed if that open has a version and the request has no higher one.
    /// </summary>
    public static async ValueTask<NtStatus> CloseFormerAsync(CreateCall call, Guid instance)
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
