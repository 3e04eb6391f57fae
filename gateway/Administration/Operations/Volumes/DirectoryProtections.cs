using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Trays;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>The directories of a spread volume that have a protection of their own.</summary>
internal sealed class DirectoryProtections(GatewayParts gateway)
{
    public async Task<IReadOnlyList<DirectoryProtection>> ListAsync(string volume, CancellationToken cancellation)
    {
        var files = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        return
        [
            .. ClassesOf(files).Select(own => new DirectoryProtection(PathOf(files.Tree, own), $"{own.Protection}", own.ColdAfterSeconds))
                .OrderBy(directory => directory.Path, StringComparer.Ordinal),
        ];
    }

    /// <summary>Makes a request apply to a directory in place of its volume.</summary>
    public async Task<LayoutRequest> AimAsync(
        string volume, string path, LayoutRequest request, bool inherits, CancellationToken cancellation)
    {
        if (inherits == (request.Protection is not null || request.ColdAfter is not null))
            throw OperationException.Invalid("a directory either gets a protection or an age, or inherits both");

        var (files, names) = (await OwnedFiles.RequireAsync(gateway, volume, cancellation), VolumePath.Split(path));
        if (inherits)
        {
            // By the listed path, which a deleted directory has too.
            var ending = ClassesOf(files).Where(own => PathOf(files.Tree, own).Trim('/') == path.Trim('/')).ToList();
            return ending.Count > 0
                ? request with { EndsClasses = [.. ending.Select(own => own.Number)] }
                : throw OperationException.Conflict($"{PlainText.Of(path)} has no protection of its own");
        }

        var found = await files.Tree.Paths.WalkAsync(files.Tree.Root, names, NameMatch.Exact, null, cancellation);
        FileErrors.Require(found.Status, path);
        var id = found.Attributes.Inode;
        return found.Attributes.Type != InodeType.Directory ? throw OperationException.Invalid($"{PlainText.Of(path)} is not a directory")
            : id.Number == InodeId.RootInode ? throw OperationException.Invalid("for the whole volume, give no directory")
            : request with { Directory = (id.Number, id.Generation) };
    }

    private static IReadOnlyList<ContentClass> ClassesOf(OwnedFiles files) => files.Status.Layout?.Layout.Classes ?? [];

    private static string PathOf(FileTree tree, ContentClass own) =>
        tree.Paths.IdOf(own.Directory).Generation == own.Generation ? tree.Paths.TextOf(own.Directory) : "?";
}

/// <param name="Path">From the root of the volume. "?" if the directory has been deleted.</param>
/// <param name="Protection">For the files that were created below it since it was set: a number of copies, or k+m.</param>
/// <param name="ColdAfterSeconds">The age at which their content is coded.</param>
internal sealed record DirectoryProtection(string Path, string Protection, long ColdAfterSeconds);

/// <param name="Items">Ordered by path.</param>
internal sealed record DirectoryProtectionList(IReadOnlyList<DirectoryProtection> Items);
