using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>The CREATE response for an open, with the requested contexts (MS-SMB2 3.3.5.9, "the response").</summary>
internal static class CreateAnswer
{
    /// <summary>Chooses a server's icon in the Finder.</summary>
    private const string Model = "MacSamba";

    public static CreateResponse Of(
        CreateCall call, SmbOpen open, Open file, in InodeAttributes attributes, AccessMask maximalAccess)
    {
        var lease = file.Caching.Lease;
        var shown = Show(open.Show(attributes));
        return new CreateResponse
        {
            OplockLevel = (Smb2OplockLevel)file.Caching.Oplock,
            Action = open.Action,
            File = open.Id,
            Attributes = shown,
            MaximalAccess = MaximalAccess(call, shown, maximalAccess),
            OnDiskId = call.Contexts.QueryOnDiskId ? (FileIds.Of(file.File.Number, attributes.HistoryKey), attributes.FileSystemId) : null,
            IsDurable = call.Contexts.DurableRequest && open.Durable is { Version: 1 },
            DurableV2 = call.DurableV2 is not null && open.Durable is { Version: 2 } durable
                ? new DurableGrantV2(
                    (uint)durable.Timeout.TotalMilliseconds, durable.IsPersistent ? DurableFlags.Persistent : DurableFlags.None)
                : null,
            Lease = lease is null ? null : Show(lease, null),
            Apple = AnswerApple(call),
        };
    }

    /// <summary>The same for an open that its client has just reconnected: <see cref="SmbOpen.LeaseAtReconnect"/>.</summary>
    public static CreateResponse OfReconnected(CreateCall call, SmbOpen open, Open file, in InodeAttributes attributes)
    {
        var answer = Of(call, open, file, attributes, file.Access);
        return file.Caching.Lease is { } lease ? answer with { Lease = Show(lease, open.LeaseAtReconnect) } : answer;
    }

    public static void Write(CreateCall call, SmbOpen open, CreateResponse response)
    {
        call.Request.ChainFile = open.Id;
        call.Request.Response.Write(response.ToBytes());
    }

    /// <summary>Times, sizes and attributes as CREATE and CLOSE report them.</summary>
    public static OpenAttributes Show(in InodeAttributes attributes) => new()
    {
        CreationTime = attributes.BirthTime.ToFileTime(),
        LastAccessTime = attributes.AccessTime.ToFileTime(),
        LastWriteTime = attributes.ShownModifyTime().ToFileTime(),
        ChangeTime = attributes.ShownChangeTime().ToFileTime(),
        AllocationSize = attributes.AllocationSize(),
        EndOfFile = attributes.EndOfFile(),
        FileAttributes = attributes.ToSmb(),
    };

    /// <summary>MS-SMB2 3.3.5.9.5: the access mask is omitted if the client's timestamp shows that it is up to date.</summary>
    private static (NtStatus Status, uint Access)? MaximalAccess(
        CreateCall call, in OpenAttributes shown, AccessMask maximalAccess) =>
        call.Contexts.MaximalAccessTimestamp is { } timestamp && timestamp != (ulong)shown.LastWriteTime
            ? (NtStatus.Success, (uint)maximalAccess)
            : null;

    private static LeaseContext Show(Lease lease, LeaseView? takenUp)
    {
        var (state, epoch) = takenUp is { } view ? (view.State, view.Epoch) : (lease.State, lease.Epoch);
        var flags = takenUp is null && lease.Breaking ? Smb2LeaseFlags.BreakInProgress : Smb2LeaseFlags.None;
        if (lease.Version == 1)
        {
            return new LeaseContext
            {
                Version = 1,
                Key = lease.Key,
                State = (Smb2LeaseState)state,
                Flags = flags,
            };
        }

        return new LeaseContext
        {
            Version = 2,
            Key = lease.Key,
            State = (Smb2LeaseState)state,
            Flags = lease.ParentKey is null ? flags : flags | Smb2LeaseFlags.ParentKeySet,
            ParentKey = lease.ParentKey ?? Guid.Empty,
            Epoch = epoch,
        };
    }

    /// <summary>
    /// Answers the AAPL context. From now on, the session's listings include what the Finder would otherwise query for each file.
    /// FLUSH reaches a majority of disks, which Time Machine requires of a backup volume.
    /// </summary>
    private static AppleAnswer? AnswerApple(CreateCall call)
    {
        if (call.Contexts.Apple is not { } query || !call.Request.Tree.Share.IsApple)
            return null;
        call.Request.Session.IsApple = true;
        var server = AppleCapabilities.UnixBased | AppleCapabilities.CopyFile;
        if (call.Request.Tree.Share.HasAppleModes) server |= AppleCapabilities.NfsAccessControlEntries;
        var wantsServer = (query.Bitmap & AppleBitmap.ServerCapabilities) != 0;
        if (wantsServer && (query.Client & AppleCapabilities.ReadDirectoryAttributes) != 0)
        {
            server |= AppleCapabilities.ReadDirectoryAttributes;
            call.Request.Session.ReadsAppleAttributes = true;
        }

        return new AppleAnswer
        {
            Bitmap = query.Bitmap
                & (AppleBitmap.ServerCapabilities | AppleBitmap.VolumeCapabilities | AppleBitmap.ModelInfo),
            Server = server,
            Volume = call.Request.Tree.Share.IsTimeMachine ? AppleVolumeCapabilities.FullSync : AppleVolumeCapabilities.None,
            Model = Model,
        };
    }
}
