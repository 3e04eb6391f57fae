using Gateway.FileSystem;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>Persistent opens, which survive a gateway failure: when they are requested, and how they are identified.</summary>
internal static class CreatePersistent
{
    /// <summary>MS-SMB2 3.3.5.9.10: used when the client requests no timeout.</summary>
    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(5);

    /// <summary>An older gateway could not open the volume. While there is one, the version is kept only in memory.</summary>
    private static readonly FormatNeed RecordedVersion = new("an AppInstanceVersion in a persistent open", 3);

    /// <summary>True if both the share and the client support persistent opens.</summary>
    public static bool IsOffered(CreateCall call) =>
        call.Request.Tree.Share.IsContinuous && !call.Request.Tree.IsWriteOnly
        && (call.Request.Connection.Negotiation.ServerCapabilities & Smb2Capabilities.PersistentHandles) != 0;

    /// <summary>The timeout of a durable v2 open.</summary>
    public static TimeSpan TimeoutOf(DurableRequestV2 durable)
    {
        if (durable.TimeoutMilliseconds == 0)
            return TimeoutDefault;
        var asked = TimeSpan.FromMilliseconds(durable.TimeoutMilliseconds);
        return asked < TimeoutMax ? asked : TimeoutMax;
    }

    /// <summary>
    /// MS-SMB2 3.3.5.9.10: the request to the file system for a persistent open. Null if the client does not want or cannot have one, or if
    /// the volume is unavailable.
    /// </summary>
    public static async ValueTask<PersistentGrant?> AskAsync(CreateCall call)
    {
        if (call.DurableV2 is not { } durable
            || (durable.Flags & DurableFlags.Persistent) == 0
            || durable.CreateGuid == Guid.Empty
            || !IsOffered(call)
            || call.Past is not null
            || await call.Request.Tree.Files.Opens.TakePersistentIdAsync() is not { } id)
        {
            return null;
        }

        return new PersistentGrant
        {
            Id = id,
            CreateGuid = durable.CreateGuid,
            Share = call.Request.Tree.Share.Name,
            Timeout = TimeoutOf(durable),
            Application = call.Application,
            ApplicationVersion = call.Request.Tree.Files.Allows(RecordedVersion) ? call.ApplicationVersion : null,
        };
    }

    /// <summary>A client that missed the response knows only its CreateGuid, not the file id (MS-SMB2 3.3.5.9.12).</summary>
    public static bool IsNamed(CreateCall call, DurableReconnectV2 reconnect, out Guid create)
    {
        create = reconnect.CreateGuid;
        return (reconnect.Flags & DurableFlags.Persistent) != 0 && IsOffered(call);
    }
}
