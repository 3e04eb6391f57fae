using System.Security.Cryptography;
using Gateway.FileSystem;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// The file that receives an upload. It is private, and has a temporary name beside its destination until it is complete and durable.
/// It inherits all but the content from a file that it replaces.
/// </summary>
internal sealed class PartialFile(ApiCall call, PatientVisit visit, FilePlace place, UInt128 key)
{
    private readonly bool _replaces = call.Read("replace", false);

    private InodeId Directory => place.Directory.Inode;

    /// <summary>For the partial file, which may belong to the owner of the replaced one. The audit trail still names the caller.</summary>
    private Caller Keeper => Caller.Root with { Origin = call.Identity.Origin };

    /// <exception cref="ApiException">The caller may not create or replace the destination now.</exception>
    public async Task RequireAllowedAsync()
    {
        var status = await visit.RunAsync(now => CheckAsync(now, place.Present), call.Aborted);
        if (status is FileStatus.AccessDenied or FileStatus.NotPermitted)
            call.Gateway.Audit.Note(call.Identity.Origin, "write", "denied", null, call["volume"], "/" + call["path"].Trim('/'));
        ApiException.Require(status, call["path"]);
    }

    public async Task<FoundUpload> FindAsync(CancellationToken cancellation)
    {
        FoundUpload found = default;
        var status = await visit.RunAsync(async now => (found = await now.Tree.Uploads.FindAsync(key, cancellation)).Status, cancellation);
        ApiException.Require(status, call["path"]);
        return found;
    }

    /// <summary>Not cancellable, so that the caller learns of every file that is created.</summary>
    public async Task<UploadRow> BeginAsync()
    {
        var tag = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var status = await visit.RunAsync(MakeAsync, CancellationToken.None);

        // With Exists, an earlier attempt has created it.
        if (status != FileStatus.Exists) ApiException.Require(status, call["path"]);
        return (await FindAsync(CancellationToken.None)).Row ?? throw new ApiException(409, $"the upload of {call["path"]} was cancelled");

        // A replacement counts against the old owner's quotas from its first byte.
        ValueTask<FileStatus> MakeAsync(FileVisit now) => place.Present is { } old
            ? now.Tree.Uploads.BeginAsync(key, tag, now.Draft(place, InodeType.File) with { Uid = old.Uid, Gid = old.Gid }, Keeper)
            : now.Tree.Uploads.BeginAsync(key, tag, now.Draft(place, InodeType.File), now.Caller);
    }

    public async Task PublishAsync(UploadRow upload) =>
        ApiException.Require(await visit.RunAsync(now => PublishAsync(now, upload), call.Aborted), call["path"]);

    /// <summary>Ok also if the file is gone or has its final name.</summary>
    public Task<FileStatus> RemoveAsync(UploadRow upload) => visit.RunAsync(
        async now => (await now.Tree.Names.RemoveAsync(Directory, upload.Name, upload.File, Keeper, CancellationToken.None)).Status
            is not FileStatus.NoEntry and var status ? status : FileStatus.Ok,
        CancellationToken.None);

    private async ValueTask<FileStatus> CheckAsync(FileVisit now, InodeAttributes? present)
    {
        if (present is { } old)
        {
            return !_replaces || old.Type != InodeType.File
                ? FileStatus.Exists
                : await new FileSuccession(now.Tree, now.Caller).CheckAsync(Directory, old.Inode, now.Aborted);
        }

        var access = await now.Tree.Security.AccessAsync(Directory, AccessRights.Modify, now.Caller, now.Aborted);
        return access is { Status: FileStatus.Ok, Granted: AccessRights.None } ? FileStatus.AccessDenied : access.Status;
    }

    // The name is looked up again: it may lead to another file by now, and the permissions may have changed.
    private async ValueTask<FileStatus> PublishAsync(FileVisit now, UploadRow upload)
    {
        var found = await now.Tree.Directories.LookupAsync(Directory, place.Name.Span, now.Caller, now.Aborted);
        var exists = found.Status != FileStatus.NoEntry;
        if (exists && (found.Status != FileStatus.Ok || found.Attributes.Inode == upload.File)) return found.Status;

        var status = exists
            ? await InheritAsync(now, found.Attributes, upload.File)
            : await now.Tree.Uploads.DiscloseAsync(upload, now.Draft(place, InodeType.File), now.Caller, now.Aborted);
        return status == FileStatus.Ok ? await now.RenameAsync(place with { Name = upload.Name }, upload.File, place, exists) : status;
    }

    private async ValueTask<FileStatus> InheritAsync(FileVisit now, InodeAttributes old, InodeId successor)
    {
        var status = await CheckAsync(now, old);
        if (status != FileStatus.Ok) return status;

        return await new FileSuccession(now.Tree, now.Caller).InheritAsync(old.Inode, successor, now.Aborted);
    }
}
