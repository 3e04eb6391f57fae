using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;

namespace Gateway.Smb.Directories;

/// <summary>Where the symbolic links of a directory lead within its share, as far as its reader may see.</summary>
internal sealed class ListedLinks(PathWalker paths, InodeId shareRoot, InodeId directory, SecurityToken reader)
{
    /// <summary>Null for a link that is dangling or leads out of the share.</summary>
    public LinkTarget? Find(ReadOnlySpan<byte> name) => LinkWalk.Find(paths, shareRoot, directory, name.ToArray(), reader);
}
