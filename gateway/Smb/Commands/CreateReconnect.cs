using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;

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
        if (Find(call) is not { } open || open.File is not { } file || !IsMeant(call, open, file))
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

    /// <summary>A client that missed the response, and so lacks the id, may identify a persistent open by its CreateGuid.</summary>
    private static SmbOpen? Find(CreateCall call)
    {
        // Guests cannot be told apart, so one could take the open of another.
        if (call.Request.Tree.IsWriteOnly)
            return null;

        var opens = call.Request.Server.Opens;
        if (opens.TryGetDurable((call.ReconnectV2?.File ?? call.Contexts.DurableReconnect!.Value).Persistent, out var open))
            return open;
        return call.ReconnectV2 is { } reconnect
            && CreatePersistent.IsNamed(call, reconnect, out var create)
            && opens.Replays.Find(call.Request.Connection.ClientGuid, create) is { IsPersistent: true } named
            ? named
            : null;
    }

    private static bool IsMeant(CreateCall call, SmbOpen open, Open file)
    {
        // A v1 handle has a zero CreateGuid. A v2 handle may also be reconnected as v1.
        var isSame = call.ReconnectV2 is not { } reconnect || open.Durable!.CreateGuid == reconnect.CreateGuid;
        if (!isSame || open.Share != call.Request.Tree.Share)
            return false;
        if (open.IsPersistent && ((call.ReconnectV2?.Flags ?? default) & DurableFlags.Persistent) == 0)
            return false;

        // The request must name the lease, and come from the client that holds it.
        if (file.Caching.Lease is not { } lease)
            return call.Contexts.Lease is null;
        return call.Contexts.Lease is { } named
            && named.Key == lease.Key
            && named.Version == lease.Version
            && open.ClientGuid == call.Request.Connection.ClientGuid;
    }
}
