using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Exports;

/// <summary>
/// What one caller of a connection may do in one export, or why the caller may do nothing. Immutable. The connection remembers it.
/// </summary>
internal sealed class Admission : IAdmission
{
    private const AccessRights ChangeRights = AccessRights.Modify | AccessRights.Extend | AccessRights.Delete;

    private readonly VolumeExports? _rules;
    private readonly FileTree? _past;

    public Admission(VolumeExports rules, Export? export, RpcCredentials credentials, Caller caller, bool isReadOnly)
    {
        _rules = rules;
        Export = export;
        Credentials = credentials;
        Caller = caller;
        IsReadOnly = isReadOnly || rules.Tree.IsCopy;
    }

    private Admission(Admission present, FileTree past)
    {
        (_rules, _past, Credentials, Caller, IsReadOnly) = (present._rules, past, present.Credentials, present.Caller, true);
        Export = present.Export;
        MayClaimFolder = !present.IsReadOnly && past.Origin?.Folder is SnapshotFolder
            && Export?.DirectoryNames.Any(name => FolderNames.IsSnapshots(name)) != true;
    }

    private Admission(AdmissionOutcome outcome)
    {
        Outcome = outcome;
        Credentials = RpcCredentials.None;
        IsReadOnly = true;
    }

    public static Admission BadHandle { get; } = new(AdmissionOutcome.BadHandle);

    public static Admission Stale { get; } = new(AdmissionOutcome.Stale);

    public static Admission Refused { get; } = new(AdmissionOutcome.Refused);

    /// <summary>Refused for its flavor or transport alone.</summary>
    public static Admission TooWeak { get; } = new(AdmissionOutcome.Refused);

    /// <summary>The caller lacks the protection that the export demands, and may only use NLM.</summary>
    public bool IsForLocksOnly { get; init; }

    public AdmissionOutcome Outcome { get; }

    public bool IsAdmitted => _rules is not null;

    /// <summary>The volume's files. Only for an admitted caller.</summary>
    public FileTree Tree => _past ?? _rules?.Tree ?? throw new InvalidOperationException("Not admitted.");

    /// <summary>The export that the handle names; null for an unbound handle.</summary>
    public Export? Export { get; }

    public ulong ExportId => Export?.Id ?? ExportHandle.Unbound;

    /// <summary>True when a part of the volume lies outside the export.</summary>
    public bool IsConfined => Export is { DirectoryNames.Count: > 0 };

    public RpcCredentials Credentials { get; }

    /// <summary>The caller after squashing.</summary>
    public Caller Caller { get; }

    public bool IsReadOnly { get; }

    /// <summary>The handle is that of a <c>.snapshots</c> which a change may turn into a real directory.</summary>
    public bool MayClaimFolder { get; }

    /// <summary>The admission of the same caller to an earlier version of the volume.</summary>
    public Admission To(FileTree past) => IsAdmitted ? new Admission(this, past) : this;

    /// <summary>True if these rules made this decision, for this export and these credentials.</summary>
    public bool IsBy(VolumeExports rules, ulong exportId, RpcCredentials credentials) =>
        ReferenceEquals(_rules, rules) && IsFor(exportId, credentials);

    public bool IsFor(ulong exportId, RpcCredentials credentials) => ExportId == exportId && ReferenceEquals(Credentials, credentials);

    /// <summary>True if a file may be renamed or linked from this admission to the other.</summary>
    public bool Reaches(Admission target) => Tree == target.Tree && ExportId == target.ExportId;

    /// <summary>
    /// A handle of the same kind as that of the request. Clients compare handles, so a mount from an earlier version must keep getting
    /// unbound ones.
    /// </summary>
    public Nfs3Handle HandleOf(InodeId inode) => HandleOf(Tree, inode);

    /// <summary>The same for an inode that was found by a name, which may lead into the history.</summary>
    public Nfs3Handle HandleOf(in InodeAttributes found) => HandleOf(FileTree.Of(found) ?? Tree, found.Inode);

    /// <summary>Attributes for the reply to a refused request; null when they are not available.</summary>
    public async ValueTask<InodeAttributes?> AttributesAsync(InodeId inode)
    {
        if (_rules is null) return null;

        var found = await Tree.Attributes.GetAsync(inode);
        return found.Status == FileStatus.Ok ? found.Attributes : null;
    }

    /// <summary>Reports which of the wanted rights the caller has. A read-only export takes those to change.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<AccessResult> AccessAsync(InodeId inode, AccessRights wanted, CancellationToken cancellation)
    {
        var result = await Tree.Security.AccessAsync(inode, wanted, Caller, cancellation);
        return IsReadOnly ? result with { Granted = result.Granted & ~ChangeRights } : result;
    }

    /// <summary>A user who neither owns a file nor may read or write it may not lock others out of it.</summary>
    public async ValueTask<(FileStatus Status, InodeType? Type)> CheckLockingAsync(InodeId inode, CancellationToken cancellation)
    {
        var access = await Tree.Security.AccessAsync(inode, AccessRights.Read | AccessRights.Modify, Caller, cancellation);
        var isRefused = access is { Status: FileStatus.Ok, Granted: AccessRights.None } && access.Attributes?.Uid != Caller.Uid;
        return (isRefused ? FileStatus.AccessDenied : access.Status, access.Attributes?.Type);
    }

    /// <summary>The space of the volume, or less if a quota or a claim limits the inode.</summary>
    public async ValueTask<StatisticsResult> ReadSpaceAsync(InodeId inode, CancellationToken cancellation)
    {
        var found = await Tree.Attributes.GetStatisticsAsync(inode, Caller, cancellation);
        var space = Tree.Quotas.Narrow(found.Statistics, inode, null);
        var claim = ClaimExports.DirectoryOf(ExportId);
        return found with { Statistics = claim > 0 ? Tree.Claims.Table.Describe(claim, space) : space };
    }

    private Nfs3Handle HandleOf(FileTree tree, InodeId inode)
    {
        if (Export is not null) return Export.HandleOf(tree, inode);

        Span<byte> bytes = stackalloc byte[HandleSeal.HandleBytesMax];
        return new Nfs3Handle(bytes[..tree.Handles.Seal(inode, bytes)]);
    }
}

/// <summary>Whether a request may use the inode that its handle names.</summary>
internal enum AdmissionOutcome
{
    Ok,

    /// <summary>The handle was not issued by this server.</summary>
    BadHandle,

    /// <summary>The handle belongs to a volume that is not served here.</summary>
    Stale,

    /// <summary>The export is gone, or does not admit this client.</summary>
    Refused,
}
