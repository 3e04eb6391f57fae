using System.Runtime.CompilerServices;
using Gateway.FileSystem;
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

        var found = await at.LookupAsync(directory, args.Name, call.Aborted);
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
}
