using Gateway.FileSystem;
using Gateway.FileSystem.Trees;

namespace Gateway.Hosting.Serving;

/// <summary>The directory of a share or an export.</summary>
/// <param name="Kind">"share" or "export".</param>
/// <param name="Name">The name of the share, or the path of the export.</param>
/// <param name="Directory">Without a leading slash.</param>
internal sealed record ServedFolder(string Kind, string Name, string Volume, string Directory)
{
    public const string Share = "share";
    public const string Export = "export";

    /// <summary>Why clients cannot use the directory, such as "does not exist". Null if they can, or if it is not known now.</summary>
    /// <param name="tree">The files of the volume.</param>
    public async Task<string?> FindProblemAsync(FileTree tree, CancellationToken cancellation)
    {
        var root = await RootWalk.FindAsync(tree, PathNames.Split(Directory), cancellation);
        return root.Status switch
        {
            FileStatus.Ok => Kind == Share && RootWalk.IsVirtual(root.Tree) ? "is not a single snapshot" : null,
            FileStatus.Unavailable => null,
            FileStatus.NotDirectory => "is a file or a symbolic link, or lies below one",
            _ => "does not exist",
        };
    }
}

/// <summary>A share or an export that is unusable.</summary>
/// <param name="Problem">Completes a sentence that begins with the directory.</param>
internal sealed record MissingFolder(ServedFolder Folder, string Problem);
