using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>A replayed CREATE, whose first response the client did not receive.</summary>
internal static class CreateReplay
{
    /// <summary>MS-SMB2 3.3.5.9.10: a CREATE with this CreateGuid is executed only once.</summary>
    public static async ValueTask<NtStatus> OpenAsync(CreateCall call, Guid createGuid)
    {
        var replays = call.Request.Server.Opens.Replays;
        var client = call.Request.Connection.ClientGuid;
        if (!replays.TryReserve(client, createGuid, out var made))
        {
            if (!call.Request.Header.IsReplay)
                return NtStatus.DuplicateObjectid;
            return made is null ? NtStatus.FileNotAvailable : await AnswerAgainAsync(call, made);
        }

        // The client replays the request if it loses this connection. Until the result is known, the replay must not become a second open
        // that waits behind the first.
        var status = NtStatus.Unsuccessful;
        call.Request.MayOutliveConnection = !call.Request.HasNext;
        try
        {
            status = await CreateFile.OpenAsync(call);
        }
        finally
        {
            if (status != NtStatus.Success)
                replays.Release(client, createGuid);
        }

        return status;
    }

    /// <summary>
    /// An open is reachable through the session and tree that created it. A disconnected persistent open is reachable through any tree of
    /// its share.
    /// </summary>
    private static bool IsReached(CreateCall call, SmbOpen open) =>
        open.Session is { } session
            ? session == call.Request.Session && open.IsOf(call.Request.Tree)
            : open.IsPersistent && open.Share == call.Request.Tree.Share;

    private static async ValueTask<NtStatus> AnswerAgainAsync(CreateCall call, SmbOpen open)
    {
        await call.Request.Server.EndIfLeftAsync(open.Session);
        if (open.File is not { } file || !IsReached(call, open))
            return NtStatus.DuplicateObjectid;
        if (open.IsPersistent && !open.Durable!.Owner.Equals(call.Request.Session.Token.User))
            return NtStatus.AccessDenied;
        var isLease = call.Caching.Level == OplockLevel.Lease;
        if (isLease != (file.Caching.Lease is not null) || (isLease && file.Caching.Lease!.Key != call.Caching.Key))
            return NtStatus.AccessDenied;
        var attributes = await file.Attributes.GetAsync();
        if (attributes.Status != FileStatus.Ok)
            return attributes.Status.ToNtStatus();
        var isAway = open.Session is null;
        if (isAway)
        {
            // The client lost its connection or its gateway before it received the response, so the replay reconnects the open.
            var status = await call.Request.Server.Opens.ReattachAsync(open, call.Request.Tree);
            if (status != NtStatus.Success)
                return status;
            call.Request.WhenAnswered(open.ReleaseBreaks);
        }

        var answer = isAway
            ? CreateAnswer.OfReconnected(call, open, file, attributes.Attributes)
            : CreateAnswer.Of(call, open, file, attributes.Attributes, file.Access);
        // As on Windows, the response has the oplock that this request asked for, although the open is unchanged.
        if (!isLease)
        {
            answer = answer with { OplockLevel = (Smb2OplockLevel)call.Caching.Level };
            if (call.Caching.Level != OplockLevel.Batch && !open.IsPersistent)
                answer = answer with { DurableV2 = null };
        }

        CreateAnswer.Write(call, open, answer);
        return NtStatus.Success;
    }
}
