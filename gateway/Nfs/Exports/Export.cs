using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;

namespace Gateway.Nfs.Exports;

/// <summary>One exported directory of a volume. Immutable.</summary>
internal sealed class Export
{
    /// <summary>The key is fixed, because every gateway must find the same ids.</summary>
    private static readonly SipHash Hash = new("nasgate-exports1"u8);

    private static readonly ExportClient[] Unsquashed = [new(new ExportClientOptions { Match = "*" })];

    private readonly ExportClient[] _clients;

    /// <exception cref="ExportException">The options are invalid.</exception>
    public Export(ExportOptions options, FileTree tree)
    {
        (PathNames, DirectoryNames, _clients) = Parse(options);
        Path = options.Path;
        Protection = options.Protection();
        Tree = tree;
        Id = IdOf(PathNames, DirectoryNames);
    }

    /// <summary>The export of a claim, for a client that <see cref="ClaimExports"/> has admitted.</summary>
    public Export(FileTree tree, string claim, ulong directory)
    {
        (Path, PathNames, Tree, Id, _clients) = ("", [], tree, ClaimExports.IdOf(directory), Unsquashed);
        DirectoryNames = [ClaimRows.TopName.ToArray(), Encoding.UTF8.GetBytes(claim)];
    }

    /// <exception cref="ExportException">The options are invalid.</exception>
    public static void Check(ExportOptions options) => Parse(options);

    /// <summary>The names of the path that an export has, or would have.</summary>
    public static IReadOnlyList<byte[]> PathOf(ExportOptions options) => Parse(options).Path;

    private static (IReadOnlyList<byte[]> Path, IReadOnlyList<byte[]> Directory, ExportClient[] Clients) Parse(
        ExportOptions options)
    {
        if (!options.Path.StartsWith('/'))
            throw new ExportException($"The export path '{options.Path}' must begin with '/'.");

        if (!ExportPath.TrySplit(Encoding.UTF8.GetBytes(options.Path), out var path) || path.Count == 0)
            throw new ExportException($"'{options.Path}' is not a valid export path.");

        if (!ExportPath.TrySplit(Encoding.UTF8.GetBytes(options.Directory), out var directory))
            throw new ExportException($"'{options.Directory}' is not a valid directory within a volume.");

        options.Protection().Check();
        return (path, directory, [.. options.Clients.Select(client => new ExportClient(client))]);
    }

    // Each name ends with a slash, and NUL, which no name has, separates the two paths.
    private static ulong IdOf(IReadOnlyList<byte[]> path, IReadOnlyList<byte[]> directory)
    {
        byte[] names = [.. path.Append([0]).Concat(directory).SelectMany(name => name.Append((byte)'/'))];
        return unchecked((ulong)Hash.Hash(names)) | 1;
    }

    /// <summary>
    /// The id of the export in handles; never <see cref="ExportHandle.Unbound"/>. It depends on the directory too, so that files which were
    /// reached before a move do not get the rules of the new place.
    /// </summary>
    public ulong Id { get; }

    public bool IsClaim => ClaimExports.DirectoryOf(Id) != 0;

    public string Path { get; }

    public ExportProtection Protection { get; } = ExportProtection.None;

    public IReadOnlyList<byte[]> PathNames { get; }

    /// <summary>Its path among those of all exports. Null for a claim.</summary>
    public PseudoDirectory? Place { get; init; }

    /// <summary>The path from the volume's root to the exported directory.</summary>
    public IReadOnlyList<byte[]> DirectoryNames { get; }

    public FileTree Tree { get; }

    public IEnumerable<string> ClientMatches => _clients.Select(client => client.Match);

    /// <summary>The handle that clients of this export get for an inode.</summary>
    /// <param name="tree">The current volume, or an earlier version of it.</param>
    public Nfs3Handle HandleOf(FileTree tree, InodeId inode)
    {
        Span<byte> bytes = stackalloc byte[HandleSeal.HandleBytesMax];
        bytes = bytes[..tree.Handles.Seal(inode, bytes)];
        ExportHandle.Bind(bytes, Id, Tree.Handles);
        return new Nfs3Handle(bytes);
    }

    /// <summary>The rule for this client; null when access is denied.</summary>
    public ExportClient? Find(RpcPeer peer)
    {
        foreach (var client in _clients)
        {
            if (client.Matches(peer)) return client;
        }

        return null;
    }
}
