using System.Buffers;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Nfs.V3;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.NfsAcl;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.AccessLists;

/// <summary>The reply to a SETACL, which a retransmission gets again.</summary>
internal sealed class SetAclReply(RpcContext call, Admission at, in RequestKey key, byte ordinal)
    : Nfs3RecordedReply(call, at, key, ordinal)
{
    protected internal override void Encode(ChangeResult result, IBufferWriter<byte> destination)
    {
        using var writer = new XdrWriter();
        new SetAclRes(Nfs3Status.Ok, result.Inode.After?.ToNfs3()).Write(writer);
        destination.Write(writer.WrittenSpan);
    }
}
