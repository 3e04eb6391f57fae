using System.Security.Cryptography;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;

namespace Gateway.Api.Files;

/// <summary>
/// Receives a file under a temporary name, makes it durable, and only then renames it. It inherits all but the content from a file that
/// it replaces.
/// </summary>
internal sealed class Upload(ApiCall call, PatientVisit visit, FilePlace place)
{
    private const uint OwnerOnly = 0b110_000_000;

    private readonly bool _replaces = call.Read("replace", false);

    private readonly FilePlace _partial =
        place with { Name = Encoding.ASCII.GetBytes(".nasgate-upload-" + RandomNumberGenerator.GetHexString(16, lowercase: true)) };

    private InodeId _file;

    private InodeId Directory => place.Directory.Inode;

    /// <summary>For the partial file, which may belong to the owner of the replaced one. The audit trail still names the caller.</summary>
    private Caller Keeper => Caller.Root with { Origin = call.Identity.Origin };

    public static async Task RunAsync(ApiCall call)
    {
        var visit = new PatientVisit(call);
        await new Upload(call, visit, await visit.Current.LocateAsync(call["path"])).RunAsync();
    }

    private async Task RunAsync()
    {
        var status = await visit.RunAsync(now => CheckAsync(now, place.Present), call.Aborted);
        if (status is FileStatus.AccessDenied or FileStatus.NotPermitted)
            call.Gateway.Audit.Note(call.Identity.Origin, "write", "denied", null, call["volume"], "/" + call["path"].Trim('/'));
        ApiException.Require(status, call["path"]);

        // Not cancellable, so that no temporary file is left behind.
        ApiException.Require(await visit.RunAsync(MakeAsync, CancellationToken.None), call["path"]);
        try
        {
            await UploadContent.ReceiveAsync(call, visit, _file);
            ApiException.Require(await visit.RunAsync(PublishAsync, call.Aborted), call["path"]);
        }
        catch
        {
            // This fails only if the volume is lost. The partial file stays then, and users can see and delete it.
            await ((Task)visit.RunAsync(RemoveAsync, CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async ValueTask<FileStatus> CheckAsync(FileVisit now, InodeAttributes? present) =>
        present is not { } old ? FileStatus.Ok
        : !_replaces || old.Type != InodeType.File ? FileStatus.Exists
        : await new FileSuccession(now.Tree, now.Caller).CheckAsync(Directory, old.Inode, now.Aborted);

    private async ValueTask<FileStatus> MakeAsync(FileVisit now)
    {
        // A replacement counts against the old owner's quotas from its first byte, and is private until it is complete.
        var draft = now.Draft(_partial, InodeType.File);
        var made = place.Present is { } old
            ? await now.Tree.Inodes.MakeAsync(draft with { Mode = OwnerOnly, Uid = old.Uid, Gid = old.Gid }, Keeper)
            : await now.Tree.Inodes.MakeAsync(draft, now.Caller);
        if (made.Status == FileStatus.Ok) _file = made.Inode.After!.Value.Inode;
        if (made.Status != FileStatus.Exists) return made.Status;

        // An earlier attempt has created it.
        var found = await now.Tree.Directories.LookupAsync(Directory, _partial.Name.Span, Keeper);
        _file = found.Attributes.Inode;
        return found.Status;
    }

    // The name is looked up again: it may lead to another file by now, and the permissions may have changed.
    private async ValueTask<FileStatus> PublishAsync(FileVisit now)
    {
        var found = await now.Tree.Directories.LookupAsync(Directory, place.Name.Span, now.Caller, now.Aborted);
        if (found.Status == FileStatus.NoEntry) return await now.RenameAsync(_partial, _file, place, replace: false);
        if (found.Status != FileStatus.Ok || found.Attributes.Inode == _file) return found.Status;

        var status = await CheckAsync(now, found.Attributes);
        if (status == FileStatus.Ok)
            status = await new FileSuccession(now.Tree, now.Caller).InheritAsync(found.Attributes.Inode, _file, now.Aborted);
        return status == FileStatus.Ok ? await now.RenameAsync(_partial, _file, place, replace: true) : status;
    }

    private async ValueTask<FileStatus> RemoveAsync(FileVisit now) =>
        (await now.Tree.Names.RemoveAsync(Directory, _partial.Name, _file, Keeper, CancellationToken.None)).Status;
}
