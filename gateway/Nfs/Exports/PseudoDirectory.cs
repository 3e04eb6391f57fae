using System.Text;
using Gateway.FileSystem;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;

namespace Gateway.Nfs.Exports;

/// <summary>
/// A directory on the way from the root of NFSv4 to the exports (RFC 8881 §7.3). It follows from the paths alone, so all gateways have
/// the same. Immutable once its root is built.
/// </summary>
/// <remarks>
/// <code>
/// handle   0x40 | zero (3) | hash of the path (16)
/// </code>
/// </remarks>
internal sealed class PseudoDirectory
{
    private const byte HandleMark = 0x40;
    private const int HandleBytes = 4 + SipHash.HashBytes;

    private static readonly SipHash Hash = new("nasgate-pseudo-1"u8);

    private readonly List<PseudoDirectory> _children = [];
    private readonly Dictionary<Nfs3Handle, PseudoDirectory> _all;
    private Func<RpcPeer, bool>? _admits;
    private string? _volume;
    private ExportProtection _protection = ExportProtection.None;

    private PseudoDirectory(PseudoDirectory? parent, IReadOnlyList<byte[]> path)
    {
        (Parent, Path, _all) = (parent, path, parent?._all ?? []);
        Span<byte> handle = [HandleMark, .. new byte[HandleBytes - 1]];
        Hash.Hash([.. path.SelectMany(name => name.Prepend((byte)'/'))], handle[^SipHash.HashBytes..]);
        (Handle, FileId) = (new Nfs3Handle(handle), BitConverter.ToUInt64(handle[^sizeof(ulong)..]) >> 1 | 1);
        _all[Handle] = this;
    }

    /// <summary>Null for the root.</summary>
    public PseudoDirectory? Parent { get; }

    public IReadOnlyList<byte[]> Path { get; }

    public bool HasChildren => _children.Count > 0;

    public Nfs3Handle Handle { get; }

    public ulong FileId { get; }

    /// <summary>It changes with the paths and clients of the exports.</summary>
    public uint Change { get => Parent?.Change ?? field; private init; }

    /// <summary>
    /// The volume whose claims are below it; otherwise null. They are not listed, because the name is the key to a claim.
    /// </summary>
    public string? ClaimsOf { get; private set; }

    /// <param name="claims">For each volume, the machines that may use its claims.</param>
    public static PseudoDirectory Build(IReadOnlyList<ExportOptions> exports, IEnumerable<(string Volume, ClaimExports Machines)> claims)
    {
        var rules = string.Join('\n', exports.Select(one => $"{one.Path} {string.Join(' ', one.Clients.Select(client => client.Match))}"));
        var root = new PseudoDirectory(null, []) { Change = (uint)(Hash.Hash(Encoding.UTF8.GetBytes(rules)) & uint.MaxValue) };
        foreach (var export in exports)
        {
            var (directory, clients) = (root.Make(Export.PathOf(export)), export.Clients.Select(one => new ExportClient(one)).ToList());
            (directory._admits, directory._protection) = (peer => clients.Exists(client => client.Matches(peer)), export.Protection());
            directory._volume = export.Volume;
        }

        foreach (var (volume, machines) in claims)
        {
            var directory = root.Make(ExportPath.Split(Encoding.UTF8.GetBytes(ClaimExports.PathOf(volume, ""))));
            if (directory._admits is null) (directory._admits, directory.ClaimsOf) = (machines.Admits, volume);
        }

        return root;
    }

    public static bool IsHandle(ReadOnlySpan<byte> handle) => handle is [HandleMark, ..] && handle.Length == HandleBytes;

    /// <summary>True if it leads to something that the peer may mount.</summary>
    public bool IsVisibleTo(RpcPeer peer) => _admits?.Invoke(peer) == true || _children.Exists(child => child.IsVisibleTo(peer));

    /// <summary>True if the peer finds an export in its place.</summary>
    public bool IsExportFor(RpcPeer peer) => ClaimsOf is null && _admits?.Invoke(peer) == true;

    /// <summary>The volume whose export or claims the peer finds in its place; otherwise null.</summary>
    public string? VolumeFor(RpcPeer peer) => _admits?.Invoke(peer) == true ? ClaimsOf ?? _volume : null;

    /// <summary>Any directory of the same root; null unless the peer may see it.</summary>
    public PseudoDirectory? Open(in Nfs3Handle handle, RpcPeer peer) =>
        _all.GetValueOrDefault(handle) is { } found && (found.Parent is null || found.IsVisibleTo(peer)) ? found : null;

    /// <summary>Null unless the peer may see it.</summary>
    public PseudoDirectory? Find(ReadOnlySpan<byte> name, RpcPeer peer) =>
        Find(name) is { } found && found.IsVisibleTo(peer) ? found : null;

    /// <summary>The directory at the path of an export from which this root was built.</summary>
    public PseudoDirectory At(IReadOnlyList<byte[]> path) => path.Aggregate(this, (parent, name) => parent.Find(name)!);

    /// <summary>The next exports below it that the peer may mount, and the directories on the way to them.</summary>
    public IEnumerable<PseudoDirectory> ListUpToExports(RpcPeer peer) => _children.Where(child => child.IsListedTo(peer))
        .SelectMany(child => child.IsExportFor(peer) ? [child] : child.ListUpToExports(peer).Prepend(child));

    /// <summary>The children that a listing shows, each with its place among all.</summary>
    public IEnumerable<(int Index, PseudoDirectory Item)> List(RpcPeer peer) =>
        _children.Index().Where(child => child.Item.IsListedTo(peer));

    /// <summary>Those of all exports below it that the peer may mount. AUTH_SYS if there are none.</summary>
    public ExportProtection FlavorsFor(RpcPeer peer) =>
        new(ListProtections(peer).SelectMany(one => one.Flavors).DefaultIfEmpty(ExportFlavor.Sys), ExportTls.Offered);

    private bool IsListedTo(RpcPeer peer) => IsExportFor(peer) || _children.Exists(child => child.IsListedTo(peer));

    private IEnumerable<ExportProtection> ListProtections(RpcPeer peer) =>
        _admits?.Invoke(peer) == true ? [_protection] : _children.SelectMany(child => child.ListProtections(peer));

    private PseudoDirectory? Find(ReadOnlySpan<byte> name)
    {
        foreach (var child in _children)
        {
            if (name.SequenceEqual(child.Path[^1])) return child;
        }

        return null;
    }

    private PseudoDirectory Make(IReadOnlyList<byte[]> path) => path.Aggregate(this, (parent, name) =>
    {
        if (parent.Find(name) is not { } child) parent._children.Add(child = new PseudoDirectory(parent, [.. parent.Path, name]));
        return child;
    });
}
