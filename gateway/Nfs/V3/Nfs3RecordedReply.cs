using System.Buffers;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V3;

/// <summary>The reply to an NFS request that must execute exactly once, and the key by which a retransmission finds it.</summary>
internal class Nfs3RecordedReply : RecordedReply
{
    private readonly byte[] _key = new byte[RequestKey.Bytes + 1];
    private readonly Nfs3Procedure _procedure;
    private readonly Admission _at;

    /// <param name="call">The request. It is not retained.</param>
    /// <param name="at">Builds the handle of a new inode.</param>
    /// <param name="key">Of the call.</param>
    /// <param name="ordinal">Tells equal requests of different clients apart, see <see
    /// cref="RetransmissionTable"/>.</param>
    public Nfs3RecordedReply(RpcContext call, Admission at, in RequestKey key, byte ordinal)
    {
        _procedure = (Nfs3Procedure)call.Procedure;
        _at = at;
        key.Write(_key);
        _key[^1] = ordinal;
        MayBeRenumbered = call.Session is not null;
        EarlierRequests = key.ListEarlier(_key.AsSpan(RequestKey.ClientBytes));
    }

    public override ReadOnlySpan<byte> Client => _key.AsSpan(0, RequestKey.ClientBytes);

    public override ReadOnlySpan<byte> Request => _key.AsSpan(RequestKey.ClientBytes);

    protected internal override void Encode(ChangeResult result, IBufferWriter<byte> destination)
    {
        using var writer = new XdrWriter();
        ChangeReply.Write(writer, _procedure, Nfs3Status.Ok, result, _at);
        destination.Write(writer.WrittenSpan);
    }
}
