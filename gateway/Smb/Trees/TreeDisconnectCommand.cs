using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Trees;

/// <summary>TREE_DISCONNECT (MS-SMB2 3.3.5.8).</summary>
internal static class TreeDisconnectCommand
{
    public static async ValueTask<NtStatus> RunAsync(SmbRequest request)
    {
        var tree = request.Tree;
        if (!request.Session.Trees.TryRemove(tree)) return NtStatus.NetworkNameDeleted;

        tree.Disconnect();
        await request.Server.Opens.EndAsync(tree);
        EmptyMessage.Write(request.Response.Reserve(EmptyMessage.BodyBytes));
        return NtStatus.Success;
    }
}
