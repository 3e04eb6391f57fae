using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;

namespace Gateway.FileSystem.Opens;

internal sealed partial class OpenAttempt
{
    private bool MakesDirectory => (request.Options & OpenOptions.Directory) != 0;

    /// <summary>Creates the inode when only the last name is missing, with its stream if one is requested.</summary>
    private async ValueTask<Step> MakeAsync(
        InodeAttributes directory, ReadOnlyMemory<byte> name, CancellationToken cancellation)
    {
        var read = await table.Tree.Security.ReadDescriptorAsync(directory.Inode, cancellation);
        if (read.Status == FileStatus.Stale) return Step.Again;
        if (read.Descriptor is not { } parent) return new OpenResult(read.Status);

        var status = MayMake(directory.Inode, parent);
        if (status == FileStatus.Ok && !MakesDirectory && !await HasSpaceAsync(0, cancellation)) status = FileStatus.NoSpace;
        if (status != FileStatus.Ok) return new OpenResult(status);

        Timestamp? birthTime = null;
        if (!MakesDirectory && table.Tunnel.TryTake(directory.Inode, name, out var former)) (name, birthTime) = former;
        var place = new Place(directory.Inode, name.ToArray());
        var claim = new CreationClaim(table, request, place, MakesDirectory ? InodeType.Directory : InodeType.File, GrantNew());
        var draft = Describe(directory, parent, name) with { Stream = request.Stream, Claim = claim.Enter, BirthTime = birthTime };
        var made = await table.Tree.Inodes.MakeAsync(draft, request.Token.Caller.Trusted(), cancellation);
        if (made.Status != FileStatus.Ok) return Undo(claim, made.Status);

        request.Token.DropBox?.Add(claim.Open!.File.Number);
        return await FinishAsync(claim.Open!, made.Inode.After!.Value, cancellation);
    }

    /// <summary>Creates a stream of an existing file.</summary>
    private async ValueTask<Step> MakeStreamAsync(WalkResult walk, Place place, CancellationToken cancellation)
    {
        var (status, maximal) = await MaximalAsync(walk.Attributes, place, cancellation);
        if (status == FileStatus.Stale) return Step.Again;

        AccessMask granted = default;
        if (status == FileStatus.Ok) status = OpenRights.Grant(request, maximal, out granted);
        if (status == FileStatus.Ok && (maximal & AccessMask.WriteData) == 0) status = FileStatus.AccessDenied;
        if (status == FileStatus.Ok && request.ReadOnlyShare) status = FileStatus.AccessDenied;
        if (status == FileStatus.Ok && !await HasSpaceAsync(0, cancellation)) status = FileStatus.NoSpace;
        if (status != FileStatus.Ok) return new OpenResult(status);

        var claim = new CreationClaim(table, request, place, walk.Attributes.Type, granted);
        var made = await table.Tree.Streams.MakeAsync(
            walk.Attributes.Inode, request.Stream, request.Token.Caller.Trusted(), claim.Enter, cancellation);
        if (made.Status != FileStatus.Ok) return Undo(claim, made.Status);

        // If the file has lost its name meanwhile, the stream is removed with it.
        return IsThere(claim.Open!, place)
            ? await FinishAsync(claim.Open!, walk.Attributes, cancellation)
            : Undo(claim, FileStatus.Stale);
    }

    private ValueTask<Step> FinishAsync(Open open, InodeAttributes file, CancellationToken cancellation)
    {
        table.BreakDirectory(open.Directory, open);
        var maximal = OpenRights.Limit(AccessMask.FileAll, file, request.ReadOnlyShare);
        return FinishAsync(open, OpenAction.Created, maximal, FileStatus.Ok, cancellation);
    }

    /// <summary>Revokes the open when nothing was created, or the outcome is not known.</summary>
    private static Step Undo(CreationClaim claim, FileStatus status)
    {
        if (claim.Open is { } open) open.Closing.Revoke();
        return status is FileStatus.Exists or FileStatus.Stale ? Step.Again : new OpenResult(status);
    }

    /// <summary>The checks of MS-FSA 2.1.5.1.1.</summary>
    private FileStatus MayMake(InodeId directory, SecurityDescriptor parent)
    {
        var needed = MakesDirectory ? AccessMask.AppendData : AccessMask.WriteData;
        var rights = table.Tree.Security.Limit(directory, null, request.Token, AccessCheck.Granted(parent, request.Token));
        if (request.ReadOnlyShare || (rights & needed) == 0) return FileStatus.AccessDenied;
        if (request.Descriptor?.Owner is { } owner && !AccessCheck.AllowsOwner(owner, request.Token))
            return FileStatus.InvalidOwner;

        var deletes = (request.Options & OpenOptions.DeleteOnClose) != 0;
        return deletes && (request.Attributes & DosAttributes.ReadOnly) != 0 ? FileStatus.CannotDelete : FileStatus.Ok;
    }

    /// <summary>The creator of a file gets all requested rights, whatever the descriptor of the file grants.</summary>
    private AccessMask GrantNew()
    {
        var wanted = AccessCheck.MapGeneric(request.Access);
        return (wanted & AccessMask.MaximumAllowed) == 0
            ? wanted
            : (wanted & ~AccessMask.MaximumAllowed) | AccessMask.FileAll;
    }

    private NewInode Describe(in InodeAttributes directory, SecurityDescriptor parent, ReadOnlyMemory<byte> name)
    {
        var group = (directory.Mode & Permissions.SetGid) != 0 ? table.Tree.Sids.OfGroup(directory.Gid) : null;
        var attributes = (request.Attributes & ~DosAttributes.Sparse) | (directory.Dos & DosAttributes.Integrity);
        var given = request.Descriptor is null ? null : ClientSids.Take(request.Descriptor, null, request.Token);
        return new NewInode
        {
            Directory = directory.Inode,
            Name = name,
            Type = MakesDirectory ? InodeType.Directory : InodeType.File,
            Dos = MakesDirectory ? attributes : attributes | DosAttributes.Archive,
            Descriptor = Inheritance.ForChild(parent, given, request.Token, MakesDirectory, group),
            ExtendedAttributes = request.ExtendedAttributes,
            Match = NameMatch.IgnoreCase,
        };
    }
}
