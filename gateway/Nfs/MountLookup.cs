using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;

namespace Gateway.Nfs;

/// <summary>Decides whether a client may mount a path, and which handle it gets.</summary>
internal sealed class MountLookup(ExportTable exports)
{
    /// <summary>How many levels below an export a client may mount.</summary>
    private const int DepthMax = 64;

    private static readonly FormatNeed BoundHandles = new("a file handle that names its export", 3);

    public MountStatus Check(
        ReadOnlySpan<byte> path, RpcContext call, out Export? export, out IReadOnlyList<byte[]> names)
    {
        export = null;
        names = [];
        if (path.IsEmpty || path[0] != (byte)'/') return MountStatus.NoEntry;
        if (!ExportPath.TrySplit(path, out var split)) return MountStatus.Invalid;

        export = exports.Find(call, split, out var isRefused);
        if (export is null && !isRefused && ClaimExports.Parse(split) is var (volume, claim))
        {
            export = exports.FindClaim(call, volume, claim, out isRefused);
            if (export is not null) return MountStatus.Ok;
        }

        // After this status, clients try the next address of a server that has several. That may be the right one.
        if (isRefused) return MountStatus.Access;
        if (export is null) return MountStatus.NoEntry;
        if (export.Find(call.Peer) is not { } client || !client.AcceptsPort(call.Peer)) return MountStatus.Access;
        if (split.Count - export.PathNames.Count > DepthMax) return MountStatus.NameTooLong;

        WeakCalls.NoteMount(call, export);
        names = [.. split.Skip(export.PathNames.Count)];
        return MountStatus.Ok;
    }

    // An older gateway refuses a handle that names its export, so the mount would not survive a takeover. But where the name restricts the
    // client, the restriction matters more (ADR 30).
    public Nfs3Handle HandleOf(Export export, FileTree tree, InodeId inode)
    {
        var restricts = export.DirectoryNames.Count > 0 || exports.Exports.Any(other => other.Tree == export.Tree && other.Id != export.Id);
        if (restricts || export.Protection.Restricts || export.Tree.Allows(BoundHandles)) return export.HandleOf(tree, inode);

        Span<byte> bytes = stackalloc byte[HandleSeal.HandleBytesMax];
        return new Nfs3Handle(bytes[..tree.Handles.Seal(inode, bytes)]);
    }
}
