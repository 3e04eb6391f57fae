using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>Finds the durable or persistent open that a reconnect asks for.</summary>
internal static class ReconnectLookup
{
    /// <summary>A client that missed the response, and so lacks the id, may identify a persistent open by its CreateGuid.</summary>
    public static SmbOpen? Find(CreateCall call)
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

    public static bool IsMeant(CreateCall call, SmbOpen open, Open file)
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
