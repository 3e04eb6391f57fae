using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>Decides which opens become durable.</summary>
internal static class CreateDurable
{
    /// <summary>The timeout of a durable v1 open, as on Windows.</summary>
    private static readonly TimeSpan DurableTimeout = TimeSpan.FromMinutes(16);

    /// <summary>MS-SMB2 3.3.5.9.6 and .10: unless the open is persistent, it is durable only with handle caching.</summary>
    public static DurableGrant? Grant(CreateCall call, Open file)
    {
        var owner = call.Request.Session.Token.User;
        if (file.Persistence?.Grant is { } persistent)
            return new DurableGrant(2, persistent.Timeout, persistent.CreateGuid, owner, IsPersistent: true);
        if (file.IsDirectory || !file.Caching.CachesHandle || call.Request.Tree.IsWriteOnly)
            return null;
        if (call.DurableV2 is not { } durable)
            return call.Contexts.DurableRequest ? new DurableGrant(1, DurableTimeout, Guid.Empty, owner) : null;
        return new DurableGrant(2, CreatePersistent.TimeoutOf(durable), durable.CreateGuid, owner);
    }

    /// <summary>Lets a durable open survive the gateway too, if it lasts (ADR 36).</summary>
    public static void SaveLater(SmbOpen open, Open file)
    {
        if (open.Durable is not { IsPersistent: false } durable)
            return;
        file.SaveLater(new PersistentGrant
        {
            Id = open.Id.Persistent,
            CreateGuid = durable.CreateGuid,
            Share = open.Share.Name,
            Timeout = durable.Timeout,
            IsSaved = true,
            Application = open.AppInstanceId,
            ApplicationVersion = open.AppInstanceVersion,
        });
    }
}
