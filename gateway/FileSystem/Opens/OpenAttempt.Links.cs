using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

internal sealed partial class OpenAttempt
{
    /// <summary>The rights that a client needs to remove or rename a file, without access to its content.</summary>
    private const AccessMask NameRights = AccessMask.Delete | AccessMask.Synchronize | AccessMask.ReadControl
        | AccessMask.ReadAttributes | AccessMask.WriteAttributes;

    /// <summary>
    /// True when a link at the end of the path is opened itself: when the request says so, when it only removes or renames, and when it
    /// wants the name for a new file.
    /// </summary>
    private bool MeansLink
    {
        get
        {
            var wanted = AccessCheck.MapGeneric(request.Access);
            return (request.Options & (OpenOptions.OpenReparsePoint | OpenOptions.DeleteOnClose)) != 0
                || (request.Disposition == OpenDisposition.Create && !WantsStream)
                || ((wanted & AccessMask.Delete) != 0 && (wanted & ~NameRights) == 0);
        }
    }

    private bool MayDelete =>
        (AccessCheck.MapGeneric(request.Access) & (AccessMask.Delete | AccessMask.MaximumAllowed)) != 0;

    private bool FollowsLast => request.Links == LinkUse.All && !MeansLink;

    private bool OpensLink =>
        (request.Options & OpenOptions.OpenReparsePoint) != 0 || (request.Links == LinkUse.All && MeansLink);

    private bool MeetsLink(in WalkResult walk) =>
        request.Links != LinkUse.None
        && (walk.Status == FileStatus.StoppedOnSymbolicLink
            || (walk is { Status: FileStatus.Ok, Attributes.Type: InodeType.SymbolicLink } && FollowsLast));

    /// <summary>
    /// All rights that the caller may have. If a link was followed, the right to delete is that for the link, because deletion removes
    /// the link.
    /// </summary>
    private async ValueTask<(FileStatus Status, AccessMask Rights)> MaximalAsync(
        InodeAttributes file, Place place, CancellationToken cancellation)
    {
        var (status, rights) = await OpenRights.MaximalAsync(
            table.Tree, request, file, place.Name.Length == 0 ? null : place.Directory, cancellation);
        if (WantsStream && request.Token.DropBox is { } box) rights &= box.RightsOn(file.Inode.Number, isDirectory: false);
        if (status == FileStatus.Ok && WantsStream && file.Type == InodeType.SymbolicLink)
        {
            // The mode of a link allows everything to everybody. Its streams are for those who could replace it.
            (status, var around) = await OpenRights.GrantedAsync(table.Tree, place.Directory, null, request.Token, cancellation);
            if ((around & AccessMask.WriteData) == 0) rights &= ~OpenRights.Writes;
        }

        if (status != FileStatus.Ok || _link is not { } link) return (status, rights);

        (status, var own) = await OpenRights.GrantedAsync(table.Tree, link.Inode, link.Directory, request.Token, cancellation);
        if (request.ReadOnlyShare) own = AccessMask.None;
        return (status, (rights & ~AccessMask.Delete) | (own & AccessMask.Delete));
    }
}
