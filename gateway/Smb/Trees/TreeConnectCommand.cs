using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Sessions;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb.Trees;

/// <summary>TREE_CONNECT (MS-SMB2 3.3.5.7).</summary>
internal static class TreeConnectCommand
{
    private const AccessMask ReadOnlyAccess = AccessMask.ReadData | AccessMask.ReadExtendedAttributes | AccessMask.Execute
        | AccessMask.ReadAttributes | AccessMask.ReadControl | AccessMask.Synchronize;

    public static async ValueTask<NtStatus> RunAsync(SmbRequest request)
    {
        var session = request.Session;
        if (!TreeConnectRequest.TryParse(request.Message.Span, out var asked)) return NtStatus.InvalidParameter;
        if (!MayAsk(request)) return NtStatus.AccessDenied;

        var (share, refusal) = await SharePath.FindAsync(request, SharePath.ShareNameOf(asked.Path));
        if (share is null) return refusal;
        if (!MayConnect(session, share)) return NtStatus.AccessDenied;

        var (root, isSnapshot) = (default(InodeId), false);
        if (share.Type == ShareType.Disk)
        {
            var found = await share.FindRootAsync(session, request.Aborted);
            if (found.Status != FileStatus.Ok) return RefusalOf(found.Status);
            (root, isSnapshot) = (found.Inode, found.Tree.IsHistorical);
        }

        var granted = !share.IsReadOnly && share.ReachOf(session).Most == AccessLevel.Read ? share with { IsReadOnly = true } : share;
        var tree = session.Trees.Add(
            id => new TreeConnect(id, granted, session, root)
            {
                IsSnapshot = isSnapshot,
                MaximalAccess = granted.IsReadOnly || isSnapshot ? ReadOnlyAccess : AccessMask.FileAll,
            },
            request.Server.Limits.TreesOfSessionMax);
        if (tree is null) return NtStatus.InsufficientResources;

        // The session may have ended meanwhile, without seeing the new tree.
        if (session.State != SmbSessionState.Valid) session.Trees.TryRemove(tree);

        // The share may have ended too.
        if (!request.Server.Shares.Has(share))
        {
            session.Trees.TryRemove(tree);
            tree.Disconnect();
            return NtStatus.BadNetworkName;
        }

        request.SetTreeId(tree.Id);
        new TreeConnectResponse(
            (byte)share.Type,
            FlagsOf(share),
            CapabilitiesOf(share, request.Connection.Dialect),
            (uint)tree.MaximalAccess).Write(request.Response.Reserve(TreeConnectResponse.BodyBytes));
        return NtStatus.Success;
    }

    // In 3.1.1 the first request that is signed or encrypted authenticates the whole negotiation. It is this one (3.3.5.7).
    private static bool MayAsk(SmbRequest request)
    {
        if (request.Connection.Dialect != Smb2Dialect.Smb311
            || request.Session.IsAnonymous
            || request.IsEncrypted
            || request.IsElementSigned)
        {
            return true;
        }

        request.IsDropped = true;
        request.Server.ReportRefusal(request.Connection, SmbRefusal.Unsigned);
        request.Connection.Violate("an unsigned TREE_CONNECT in SMB 3.1.1");
        return false;
    }

    // Guests have no key that others could not work out.
    private static bool MayConnect(SmbSession session, Share share) => session.IsAnonymous && share.Type != ShareType.Pipe
        ? share.ReachOf(session).Most > AccessLevel.None && !share.EncryptData
            && session.Server.Options.Encryption != EncryptionPolicy.Required
        : !share.EncryptData || session.Encryptor is not null;

    private static NtStatus RefusalOf(FileStatus status) =>
        status is FileStatus.Unavailable or FileStatus.AccessDenied or FileStatus.NoSpace or FileStatus.QuotaExceeded
            ? status.ToNtStatus()
            : NtStatus.BadNetworkName;

    private static ShareFlags FlagsOf(Share share)
    {
        var flags = share.EncryptData ? ShareFlags.EncryptData : ShareFlags.None;
        return share.IsAccessBased ? flags | ShareFlags.AccessBasedDirectoryEnumeration : flags;
    }

    private static ShareCapabilities CapabilitiesOf(Share share, Smb2Dialect dialect) =>
        share.IsContinuous && dialect.IsSmb3 ? ShareCapabilities.ContinuousAvailability : ShareCapabilities.None;
}
