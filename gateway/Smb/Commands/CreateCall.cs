using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Names;

namespace Gateway.Smb.Commands;

/// <summary>A CREATE in progress, with its request parsed once.</summary>
internal sealed class CreateCall
{
    /// <summary>The defined bits of CreateOptions (MS-SMB2 2.2.13).</summary>
    private const CreateOptions KnownOptions = (CreateOptions)0x00FFFFFF;

    /// <summary>The undefined bits of DesiredAccess (MS-SMB2 2.2.13.1).</summary>
    private const uint UndefinedAccess = 0x0CE0FE00;

    /// <summary>Options that no SMB2 server supports (MS-SMB2 3.3.5.9).</summary>
    private const CreateOptions UnsupportedOptions =
        CreateOptions.CreateTreeConnection | CreateOptions.OpenByFileId | CreateOptions.ReserveOpFilter;

    private readonly Smb2OplockLevel _oplock;
    private readonly ImpersonationLevel _impersonation;
    private readonly NtStatus _pathStatus;

    public CreateCall(SmbRequest request, in CreateRequest asked, CreateContexts contexts)
    {
        Request = request;
        Contexts = contexts;
        _oplock = asked.OplockLevel;
        _impersonation = asked.ImpersonationLevel;
        Access = asked.DesiredAccess;
        Attributes = asked.FileAttributes;
        Share = asked.ShareAccess;
        Disposition = asked.Disposition;
        Options = asked.Options;
        _pathStatus = SmbPath.TryParse(asked.Name, out var path);
        Path = path;
        Caching = ReadCaching();
    }

    public SmbRequest Request { get; }

    public CreateContexts Contexts { get; }

    public uint Access { get; }

    public Smb2FileAttributes Attributes { get; }

    public ShareAccess Share { get; }

    public CreateDisposition Disposition { get; }

    public CreateOptions Options { get; }

    /// <summary>The root when the name was not valid.</summary>
    public SmbPath Path { get; }

    /// <summary>Where the path leads when an earlier version is opened; null for the current version.</summary>
    public HistoryPlace? Past { get; set; }

    /// <summary>The file system that the file is in.</summary>
    public FileTree Files => Past?.Tree ?? Request.Tree.Files;

    /// <summary>
    /// The application instance that moves the open between clients. It writes, so it does not apply to earlier versions.
    /// </summary>
    public Guid? Application => Past is null && IsSmb3 ? Contexts.AppInstanceId : null;

    /// <summary>Grows each time the application moves. Only 3.1.1 has it.</summary>
    public UInt128? ApplicationVersion =>
        Application is not null && Request.Connection.Dialect == Smb2Dialect.Smb311 && Contexts.AppInstanceVersion is { } version
            ? new UInt128(version.High, version.Low)
            : null;

    /// <summary>The requested caching, as far as the dialect and the share allow it.</summary>
    public CachingRequest Caching { get; }

    /// <summary>The links that the server follows, for clients without support for symbolic links.</summary>
    public LinkUse Links => !Request.Tree.Share.FollowsLinks ? LinkUse.None : IsLook ? LinkUse.OnTheWay : LinkUse.All;

    /// <summary>DH2Q; older dialects do not support it.</summary>
    public DurableRequestV2? DurableV2 => IsSmb3 ? Contexts.DurableRequestV2 : null;

    /// <summary>DH2C; older dialects do not support it.</summary>
    public DurableReconnectV2? ReconnectV2 => IsSmb3 ? Contexts.DurableReconnectV2 : null;

    /// <summary>The allocation size requested by AlSi (MS-SMB2 2.2.13.2.3); 0 if absent.</summary>
    public long AllocationBytes => (long)Math.Min(Contexts.AllocationSize ?? 0, long.MaxValue);

    public bool IsReconnect => ReconnectV2 is not null || Contexts.DurableReconnect is not null;

    /// <summary>
    /// True for a probe of a name that must report a symbolic link instead of following it: it requests only attributes and the file id,
    /// and is compounded with a query. The Linux kernel probes like this before it opens the link itself with FILE_OPEN_REPARSE_POINT.
    /// Libraries without link support do not request the id.
    /// </summary>
    private bool IsLook =>
        Request.HasNext
        && Contexts.QueryOnDiskId
        && Disposition == CreateDisposition.Open
        && (AccessMask)Access == AccessMask.ReadAttributes;

    private bool IsSmb3 => Request.Connection.Dialect >= Smb2Dialect.Smb300;

    /// <summary>The durable handle contexts are mutually exclusive (MS-SMB2 3.3.5.9.6, .7, .10 and .12), in any dialect.</summary>
    public NtStatus CheckContexts()
    {
        var isAnyV2 = Contexts.DurableRequestV2 is not null || Contexts.DurableReconnectV2 is not null;
        var isAnyV1 = Contexts.DurableRequest || Contexts.DurableReconnect is not null;
        return (isAnyV1 && isAnyV2) || (DurableV2 is not null && ReconnectV2 is not null)
            ? NtStatus.InvalidParameter
            : NtStatus.Success;
    }

    /// <summary>The checks that do not depend on the file. A reconnect ignores all of these fields.</summary>
    public NtStatus CheckFields()
    {
        if (_pathStatus != NtStatus.Success)
            return _pathStatus;
        if (!IsPathAllowed())
            return NtStatus.ObjectNameInvalid;
        if (_impersonation > ImpersonationLevel.Delegate)
            return NtStatus.BadImpersonationLevel;

        // As on Windows, invalid access bits take precedence over invalid attributes.
        if ((Access & UndefinedAccess) != 0)
            return NtStatus.AccessDenied;
        if ((Options & UnsupportedOptions) != 0)
            return NtStatus.NotSupported;
        if (Disposition > CreateDisposition.OverwriteIf
            || (Options & ~KnownOptions) != 0
            || (Share & ~ShareAccess.All) != 0
            || (Attributes & Smb2FileAttributes.Invalid) != 0)
        {
            return NtStatus.InvalidParameter;
        }

        // File encryption is not supported. Fail, because the client would otherwise assume that the file is encrypted.
        return (Attributes & Smb2FileAttributes.Encrypted) != 0 && Disposition != CreateDisposition.Open
            ? NtStatus.AccessDenied
            : NtStatus.Success;
    }

    private bool IsPathAllowed()
    {
        if (Path.EndsInSeparator && (Options & CreateOptions.NonDirectoryFile) != 0)
            return false;

        // Without streams, no name may contain a colon, not even that of the default stream.
        return Request.Tree.Share.HasStreams || !Path.HasStreamSuffix;
    }

    /// <summary>MS-SMB2 3.3.5.9.8 and .11: contexts that the dialect does not define are ignored.</summary>
    private CachingRequest ReadCaching()
    {
        if (!Request.Tree.Share.IsCaching)
            return CachingRequest.None;
        return _oplock switch
        {
            Smb2OplockLevel.LevelII or Smb2OplockLevel.Exclusive or Smb2OplockLevel.Batch =>
                CachingRequest.Oplock((OplockLevel)_oplock),
            Smb2OplockLevel.Lease when Contexts.Lease is { } lease => ReadLease(lease),
            _ => CachingRequest.None,
        };
    }

    private CachingRequest ReadLease(LeaseContext lease)
    {
        var state = (LeaseState)(lease.State & Smb2LeaseState.All);
        if (lease.Key == Guid.Empty || Request.Connection.Dialect < Smb2Dialect.Smb210)
            return CachingRequest.None;
        if (lease.Version == 1)
            return CachingRequest.Lease(lease.Key, state);
        var parent = (lease.Flags & Smb2LeaseFlags.ParentKeySet) != 0 ? lease.ParentKey : (Guid?)null;
        return IsSmb3 ? CachingRequest.LeaseV2(lease.Key, state, parent, lease.Epoch) : CachingRequest.None;
    }
}
