using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>Reconnects durable and persistent opens.</summary>
internal static class CreateReconnect
{
    /// <summary>
    /// MS-SMB2 3.3.5.9.7 and .12. Everything in the request but the contexts, and the name when there is a lease, is
    /// ignored.
    /// </summary>
    public static async ValueTask<NtStatus> OpenAsync(CreateCall call)
    {
        var opens = call.Request.Server.Opens;
        if (ReconnectLookup.Find(call) is not { } open || open.File is not { } file || !ReconnectLookup.IsMeant(call, open, file))
            return await RefuseAsync(call, NtStatus.ObjectNameNotFound);
        if (!open.Durable!.Owner.Equals(call.Request.Session.Token.User))
            return NtStatus.AccessDenied;
        if (file.Caching.Lease is not null && !await IsNamedAsync(call, file))
            return await RefuseAsync(call, NtStatus.InvalidParameter);
        var attributes = await file.Attributes.GetAsync();
        if (attributes.Status == FileStatus.Unavailable)
            return attributes.Status.ToNtStatus();
        if (attributes.Status != FileStatus.Ok)
            return await RefuseAsync(call, NtStatus.ObjectNameNotFound);
        await call.Request.Server.EndIfLeftAsync(open.Session);
        var status = await opens.ReattachAsync(open, call.Request.Tree);
        if (status != NtStatus.Success)
            return status;
        var answer = CreateAnswer.OfReconnected(call, open, file, attributes.Attributes);
        CreateAnswer.Write(call, open, answer with { Action = CreateAction.Opened });
        call.Request.WhenAnswered(open.ReleaseBreaks);
        return NtStatus.Success;
    }

    /// <summary>
    /// Only the owner of the volume can confirm that an open does not exist. A gateway that was paused and has lost the volume would make
    /// the client abandon an open that the next owner still holds.
    /// </summary>
    private static async ValueTask<NtStatus> RefuseAsync(CreateCall call, NtStatus refusal) =>
        await call.Request.Tree.Share.Files!.ConfirmOwnedAsync(call.Request.Aborted) ? refusal : FileStatus.Unavailable.ToNtStatus();

    private static async ValueTask<bool> IsNamedAsync(CreateCall call, Open file) =>
        file.StreamName.Span.SequenceEqual(call.Path.Stream.Span) && await CreateNames.LeadToAsync(call, file);
}
