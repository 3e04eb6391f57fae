using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// One attempt to open (MS-FSA 2.1.5.1). After a wait, or when names have changed meanwhile, it starts again from the path without earlier
/// results.
/// </summary>
internal sealed partial class OpenAttempt(OpenTable table, OpenRequest request)
{
    /// <summary>If names change this many times during the attempt, the open is refused. Waits do not count.</summary>
    private const int RacesMax = 64;

    private const OpenOptions BothKinds = OpenOptions.Directory | OpenOptions.NonDirectory;

    private bool _waited;

    /// <summary>The symbolic link at the end of the path, if it was followed.</summary>
    private FollowedLink? _link;

    private NameMatch Match => request.Holder.NameMatch;

    private bool WantsStream => !request.Stream.IsEmpty;

    private bool Makes => request.Disposition is not (OpenDisposition.Open or OpenDisposition.Overwrite);

    public async ValueTask<OpenResult> RunAsync(CancellationToken cancellation)
    {
        var status = Check();
        if (status != FileStatus.Ok) return new OpenResult(status);

        for (var races = 0; races < RacesMax;)
        {
            cancellation.ThrowIfCancellationRequested();
            var step = await TryAsync(cancellation);
            if (step.Result is { } result) return result;
            if (step.Wait is { } wait)
            {
                if (!_waited) request.Pending?.Invoke();
                _waited = true;
                await wait.WaitAsync(cancellation);
            }
            else
            {
                races++;
            }
        }

        return new OpenResult(FileStatus.Unavailable);
    }

    /// <summary>The checks that do not depend on the path.</summary>
    private FileStatus Check()
    {
        var status = OpenRights.Check(request.Access, request.Token);
        if (status != FileStatus.Ok) return status;
        if ((request.Options & BothKinds) == BothKinds) return FileStatus.InvalidArgument;

        var wanted = AccessCheck.MapGeneric(request.Access);
        var deletes = (wanted & (AccessMask.Delete | AccessMask.MaximumAllowed)) != 0;
        if ((request.Options & OpenOptions.DeleteOnClose) != 0 && !deletes) return FileStatus.InvalidArgument;

        if ((request.Options & OpenOptions.Directory) == 0) return FileStatus.Ok;
        if (WantsStream) return FileStatus.NotDirectory;
        return OpenRights.Overwrites(request.Disposition) || (request.Attributes & DosAttributes.Temporary) != 0
            ? FileStatus.InvalidArgument
            : FileStatus.Ok;
    }

    private async ValueTask<Step> TryAsync(CancellationToken cancellation)
    {
        var walk = await table.Tree.Paths.WalkAsync(request.Root, request.Path, Match, request.Token, cancellation);
        if (!MeetsLink(walk)) return await TryAsync(walk, request.Path.Count == 0 ? default : request.Path[^1], cancellation);

        var linked = await LinkWalk.RunAsync(
            table.Tree.Paths, request.Root, request.Path, FollowsLast, LinkRules.OfOpens(request.Token, Match), cancellation);
        _link = linked.Link;

        // The row of a persistent open does not record the link, so in the next epoch the target would be deleted instead.
        if (_link is not null && MayDelete) request = request with { Persistent = null };
        var step = await TryAsync(linked.Walk, linked.Missing, cancellation);
        if (step.Result?.Open is { } open && _link is { } link) open.Link = new OpenedLink(open, link);
        return step;
    }

    private async ValueTask<Step> TryAsync(WalkResult walk, ReadOnlyMemory<byte> missing, CancellationToken cancellation)
    {
        switch (walk.Status)
        {
            case FileStatus.Ok:
                return await MeetAsync(walk, cancellation);
            case FileStatus.NoEntry when Makes && request.NamesDirectory && !MakesDirectory:
                return new OpenResult(FileStatus.NotDirectory);
            case FileStatus.NoEntry when Makes:
                return await MakeAsync(walk.Directory, missing, cancellation);
            default:
                return new OpenResult(walk.Status)
                {
                    Attributes = walk.Attributes,
                    NamesLeft = request.Path.Count - walk.Walked,
                };
        }
    }

    /// <summary>Continues when the path leads to an inode.</summary>
    private async ValueTask<Step> MeetAsync(WalkResult walk, CancellationToken cancellation)
    {
        var file = walk.Attributes;
        if (file.Type == InodeType.SymbolicLink && !OpensLink)
            return new OpenResult(FileStatus.StoppedOnSymbolicLink) { Attributes = file };

        var status = RemovesServedRoot(file) ? FileStatus.AccessDenied : Suits(file);
        if (status is not (FileStatus.Ok or FileStatus.Exists)) return new OpenResult(status);

        var place = PlaceOf(walk);
        if (status == FileStatus.Exists) return RefuseTakenName(file.Inode, place);
        return WantsStream
            ? await MeetStreamAsync(walk, place, cancellation)
            : await TakeAsync(file, file, place, cancellation);
    }

    // A client may create a file again as soon as it has deleted it, while an earlier close is still removing the name.
    private Step RefuseTakenName(InodeId file, Place place) =>
        table.FindRemoval(file, place) is { } removal ? Step.After(removal)
        : place.Name.Length == 0 || table.Names.IsNamed(place.Directory, place.Name, file) ? new OpenResult(FileStatus.Exists)
        : Step.Again;

    private async ValueTask<Step> MeetStreamAsync(WalkResult walk, Place place, CancellationToken cancellation)
    {
        var found = await table.Tree.Streams.FindAsync(walk.Attributes.Inode, request.Stream, cancellation);
        if (found.Status == FileStatus.Ok)
        {
            return request.Disposition == OpenDisposition.Create
                ? new OpenResult(FileStatus.Exists)
                : await TakeAsync(walk.Attributes, found.Attributes, place, cancellation);
        }

        if (found.Status != FileStatus.NoEntry || !Makes) return new OpenResult(found.Status);
        return await MakeStreamAsync(walk, place, cancellation);
    }

    /// <summary>The removal would be refused only at the close, which the Linux client may send in the background.</summary>
    private bool RemovesServedRoot(in InodeAttributes file) =>
        (request.Options & OpenOptions.DeleteOnClose) != 0 && !WantsStream && file.Type == InodeType.Directory
        && table.Tree.Names.Roots.Forbids(file.Inode, request.Token.Caller);

    /// <summary>Ok when the inode has the requested type, and the disposition allows an existing inode.</summary>
    private FileStatus Suits(in InodeAttributes file)
    {
        if (!WantsStream)
        {
            if (request.Disposition == OpenDisposition.Create) return FileStatus.Exists;
            var status = SuitsKind(file.Type);
            if (status != FileStatus.Ok) return status;
        }

        var readOnly = (file.Dos & DosAttributes.ReadOnly) != 0;
        if (readOnly && (request.Options & OpenOptions.DeleteOnClose) != 0) return FileStatus.CannotDelete;
        if (!OpenRights.Overwrites(request.Disposition)) return FileStatus.Ok;

        // MS-FSA 2.1.5.1.2.1: a request overwrites hidden and system files only if it has the same attributes.
        var kept = file.Dos & (DosAttributes.Hidden | DosAttributes.System);
        return readOnly || (!WantsStream && (kept & ~request.Attributes) != 0) ? FileStatus.AccessDenied : FileStatus.Ok;
    }

    private FileStatus SuitsKind(InodeType type) => type switch
    {
        InodeType.Directory when (request.Options & OpenOptions.NonDirectory) != 0 => FileStatus.IsDirectory,
        InodeType.Directory when OpenRights.Overwrites(request.Disposition) => FileStatus.InvalidArgument,

        // Windows removes a link to a directory as a directory.
        InodeType.Directory or InodeType.SymbolicLink => FileStatus.Ok,
        _ => MakesDirectory || request.NamesDirectory ? FileStatus.NotDirectory : FileStatus.Ok,
    };

    /// <summary>MS-SMB2 3.3.5.9.3. Checked before anything changes, because the open would fail.</summary>
    private ValueTask<bool> HasSpaceAsync(long freed, CancellationToken cancellation) =>
        table.Tree.Ranges.HasSpaceAsync(request.AllocationBytes - freed, request.Token.Caller, cancellation);

    private Place PlaceOf(WalkResult walk) =>
        walk.Names.Count == 0
            ? new Place(request.Root, [])
            : new Place(walk.Directory.Inode, walk.Names[^1].ToArray());

    /// <summary>The outcome of one try: a result, a task to wait for, or neither when names have changed.</summary>
    private readonly record struct Step(OpenResult? Result, Task? Wait)
    {
        public static Step Again => default;

        public static implicit operator Step(OpenResult result) => new(result, null);

        public static Step After(Task wait) => new(null, wait);
    }
}
