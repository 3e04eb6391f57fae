using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Commands;

/// <summary>CREATE of a macOS metadata stream.</summary>
internal static class CreateAppleStream
{
    /// <summary>True if a request that does not create streams has opened an empty one. For this client it does not exist.</summary>
    public static async ValueTask<bool> IsUnsaidAsync(CreateCall call, OpenResult result)
    {
        if (result.Open is not { IsStream: true } file) return false;

        var share = call.Request.Tree.Share;
        AppleStreams.Opened(share, file);
        if (call.Disposition != CreateDisposition.Open) return false;

        var size = result.Attributes.Size;
        return (size == 0 && call.Request.Session.IsApple && file.Deletion.MayRemoveStream)
            || !await AppleStreams.IsShownAsync(share, file.Tree.Reader, file.Inode, file.StreamName, size, file.Caller);
    }
}
