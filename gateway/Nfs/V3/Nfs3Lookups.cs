using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V3;

/// <summary>LOOKUP and READLINK, which resolve paths: RFC 1813 §3.3.3 and §3.3.5.</summary>
internal sealed class Nfs3Lookups(ExportTable exports)
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RpcAcceptStatus> LookupAsync(RpcContext call)
    {
        if (!DirOpArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var at = exports.Enter(call, args.Directory, out var directory);
        if (!at.IsAdmitted)
        {
            new LookupRes { Status = at.Outcome.ToNfs3() }.Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        var mayLeave = at.IsConfined && FileName.IsDotDot(args.Name);
        var found = await at.Tree.Directories.LookupAsync(directory, args.Name, at.Caller, call.Aborted);
        if (mayLeave && found.Status == FileStatus.Ok) found = await ConfineAsync(at, directory, found, call.Aborted);

        // A claim has no .snapshots: history is that of the whole volume.
        if (found.Attributes.Into is not null && at.Export is { IsClaim: true }) found = found with { Status = FileStatus.NoEntry };
        var ok = found.Status == FileStatus.Ok;
        new LookupRes
        {
            Status = found.Status.ToNfs3(),
            Handle = ok ? at.HandleOf(found.Attributes) : default,
            ObjectAttributes = ok ? found.Attributes.ToNfs3() : null,
            DirectoryAttributes = found.Directory?.ToNfs3(),
        }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RpcAcceptStatus> ReadLinkAsync(RpcContext call)
    {
        if (!HandleArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var at = exports.Enter(call, args.Handle, out var inode);
        if (!at.IsAdmitted)
        {
            new ReadLinkRes { Status = at.Outcome.ToNfs3() }.Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        var found = await at.Tree.Links.ReadAsync(inode, at.Caller, call.Aborted);
        new ReadLinkRes
        {
            Status = found.Status.ToNfs3(),
            Attributes = found.Attributes?.ToNfs3(),
            Path = found.Target.Span,
        }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    /// <summary>
    /// Keeps ".." inside the export. A directory is its own parent if it is the exported one, if it has been moved out of that, or if it
    /// was elsewhere at the point in time that is being viewed.
    /// </summary>
    /// <param name="at">Of an export that is not the whole volume.</param>
    /// <param name="found">The successful lookup of ".." in the directory.</param>
    private static async ValueTask<LookupResult> ConfineAsync(
        Admission at, InodeId directory, LookupResult found, CancellationToken cancellation)
    {
        var root = await RootWalk.FindAsync(at.Export!.Tree, at.Export.DirectoryNames, cancellation);
        if (root.Status == FileStatus.Unavailable) return found with { Status = root.Status };

        var isInside = root.Status == FileStatus.Ok
            && !at.HandleOf(directory).Equals(at.Export.HandleOf(root.Tree, root.Inode))
            && Contains(root, FileTree.Of(found.Attributes) ?? at.Tree, found.Attributes.Inode);
        return isInside ? found : found with { Attributes = found.Directory!.Value };
    }

    // A synthetic parent refers to the same directory as its child, which the client already has.
    private static bool Contains(in ServedRoot root, FileTree tree, InodeId parent) =>
        RootWalk.IsVirtual(tree) || ((tree.IsHistorical || !root.Tree.IsHistorical) && tree.Opens.Names.IsWithin(parent, root.Stored));
}
