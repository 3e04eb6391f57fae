using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

internal sealed partial class OpenAttempt
{
    /// <summary>
    /// Opens existing content. The open enters the table before the name is checked again, so that a later removal sees the open.
    /// </summary>
    private async ValueTask<Step> TakeAsync(
        InodeAttributes file, InodeAttributes content, Place place, CancellationToken cancellation)
    {
        var (status, maximal) = await MaximalAsync(file, place, cancellation);
        if (status == FileStatus.Stale) return Step.Again;

        AccessMask granted = default;
        if (status == FileStatus.Ok) status = OpenRights.Grant(request, maximal, out granted);
        var overwrites = OpenRights.Overwrites(request.Disposition);
        if (status == FileStatus.Ok && overwrites && !await HasSpaceAsync(content.Used, cancellation)) status = FileStatus.NoSpace;
        if (status != FileStatus.Ok) return new OpenResult(status);

        if (HasParentKey(content.Inode, place)) request = request with { Caching = CachingRequest.None };
        var entered = await EnterAsync(file, content.Inode, place, granted);
        if (entered.Open is not { } open) return StepOf(entered);

        if (table.Removals.Contains(open.File) || !IsThere(open, place)) return await LeaveAsync(open);

        var action = OpenAction.Opened;
        if (overwrites)
        {
            var replaces = request.Disposition == OpenDisposition.Supersede;
            action = replaces ? OpenAction.Superseded : OpenAction.Overwritten;
            status = await OverwriteAsync(open, file.Dos, cancellation);
        }

        // Recorded only when the file is in the state that the response describes.
        open.Action = action;
        if (status == FileStatus.Ok && open.Content.File.IsChanged)
            status = StoreStatus.Of(await table.RecordAsync(open.Content.File));
        return await FinishAsync(open, action, maximal, status, cancellation);
    }

    /// <summary>The file has lost its name, or does so with the next commit.</summary>
    private async ValueTask<Step> LeaveAsync(Open open)
    {
        open.Closing.Revoke();
        var status = await table.Removals.WaitAsync(open.File);
        if (status != FileStatus.Ok) return new OpenResult(status);

        // The removal may have kept the file for this open.
        await table.Tree.Mutations.EndUnnamedAsync(open.File);
        return Step.Again;
    }

    private bool HasParentKey(InodeId content, Place place) =>
        request is { IgnoresParentKey: true, Caching.Level: OplockLevel.Lease } && content != place.Directory
        && table.FindLease(request.Client, request.Caching.Key)?.Content.Inode == place.Directory;

    private ValueTask<Admission> EnterAsync(
        InodeAttributes file, InodeId content, Place place, AccessMask granted) =>
        new OpenAdmission(table, request, _waited).EnterAsync(file, content, place, granted);

    private static Step StepOf(Admission admission) =>
        admission.Wait is { } wait ? Step.After(wait)
        : admission.Refusal is { } refusal ? new OpenResult(refusal)
        : Step.Again;

    private bool IsThere(Open open, Place place) =>
        place.Name.Length == 0
            ? table.Names.Exists(open.File)
            : table.Names.IsNamed(place.Directory, place.Name, open.File) && (!open.IsStream || table.Names.Exists(open.Inode));

    /// <summary>
    /// Replaces content, extended attributes and streams, except streams that are open. Caches of the content were broken when the open
    /// was admitted.
    /// </summary>
    private async ValueTask<FileStatus> OverwriteAsync(Open open, DosAttributes before, CancellationToken cancellation)
    {
        if (open.IsStream) return await open.Attributes.SetAsync(new AttributeChanges { Size = 0 }, cancellation);

        var replaced = await table.Tree.Inodes.ReplaceAsync(
            new ReplaceRequest
            {
                Inode = open.File,
                Dos = request.Attributes | DosAttributes.Archive | (before & DosAttributes.Integrity),
                ExtendedAttributes = request.ExtendedAttributes,
                KeptStreams = open.Content.File.ListStreams(),
            },
            open.Caller,
            cancellation);
        if (replaced.Status != FileStatus.Ok) return replaced.Status;

        open.Times.ShowWriteTime();
        table.BreakDirectory(open.Directory, open);
        return FileStatus.Ok;
    }

    private static async ValueTask<Step> FinishAsync(
        Open open, OpenAction action, AccessMask maximal, FileStatus status, CancellationToken cancellation)
    {
        AttributesResult attributes = default;
        if (status == FileStatus.Ok)
        {
            attributes = await open.Attributes.GetAsync(cancellation);
            status = attributes.Status;
        }

        if (status == FileStatus.Ok)
        {
            return new OpenResult(FileStatus.Ok)
            {
                Open = open,
                Action = action,
                Attributes = attributes.Attributes,
                MaximalAccess = maximal,
            };
        }

        open.Closing.Revoke();
        return new OpenResult(status);
    }
}
