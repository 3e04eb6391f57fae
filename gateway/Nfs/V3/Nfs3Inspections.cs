using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V3;

/// <summary>GETATTR and ACCESS: RFC 1813 §3.3.1 and §3.3.4.</summary>
internal sealed class Nfs3Inspections(ExportTable exports)
{
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RpcAcceptStatus> GetAttrAsync(RpcContext call)
    {
        if (!HandleArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var at = exports.Enter(call, args.Handle, out var inode);
        if (!at.IsAdmitted)
        {
            new GetAttrRes { Status = at.Outcome.ToNfs3() }.Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        var found = await at.Tree.Attributes.GetAsync(inode, call.Aborted);
        var ok = found.Status == FileStatus.Ok;
        new GetAttrRes { Status = found.Status.ToNfs3(), Attributes = ok ? found.Attributes.ToNfs3() : null }
            .Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RpcAcceptStatus> AccessAsync(RpcContext call)
    {
        if (!AccessArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = (AccessRights)(args.Access & Nfs3AccessBits.All);
        var at = exports.Enter(call, args.Handle, out var inode);
        if (!at.IsAdmitted)
        {
            new AccessRes { Status = at.Outcome.ToNfs3() }.Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        var result = await at.AccessAsync(inode, wanted, call.Aborted);
        new AccessRes
        {
            Status = result.Status.ToNfs3(),
            Attributes = result.Attributes?.ToNfs3(),
            Access = (Nfs3AccessBits)result.Granted,
        }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }
}
