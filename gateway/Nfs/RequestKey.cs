using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;

namespace Gateway.Nfs;

/// <summary>
/// What makes two calls the same request (quorum-protocol.md §12.1): transaction id, procedure, all arguments, credentials, and the
/// client's address or name. The port does not count, because it may change when the client connects again.
/// </summary>
/// <remarks>The key of the hash is fixed, because another process must find a recorded reply again.</remarks>
internal readonly struct RequestKey
{
    public const int ClientBytes = 16;

    /// <summary>xid, procedure, hash of arguments and credentials.</summary>
    public const int RequestBytes = 4 + 4 + SipHash.HashBytes + SipHash.HashBytes;

    /// <summary>Client and request, in this order.</summary>
    public const int Bytes = ClientBytes + RequestBytes;

    private const int CredentialBytesMax = 4 * (4 + Protocol.Wire.RpcBounds.GroupsMax);

    private static readonly SipHash Hash = new("nasgate-replies1"u8);

    private readonly RpcContext _call;

    public RequestKey(RpcContext call) => _call = call;

    /// <param name="key">At least <see cref="Bytes"/> long.</param>
    public void Write(Span<byte> key)
    {
        WriteClient(key);
        WriteRequest(key[ClientBytes..]);
    }

    /// <summary>What the request part of the key may have been before the client had to create a context.</summary>
    public IReadOnlyList<byte[]> ListEarlier(ReadOnlySpan<byte> request)
    {
        if (_call.Session is null || _call.Peer.Security!.Refused.FindEarlierIds(_call) is not { } ids) return [];

        var requests = new byte[ids.Count][];
        for (var at = 0; at < ids.Count; at++) BinaryPrimitives.WriteUInt32LittleEndian(requests[at] = request.ToArray(), ids[at]);
        return requests;
    }

    /// <inheritdoc cref="IRpcProgram.KeepReplyAsync"/>
    public async ValueTask<bool> KeepReplyAsync(ExportTable exports)
    {
        var client = new byte[ClientBytes];
        WriteClient(client);

        // The handle may be encrypted, so the volume is unknown.
        foreach (var tree in exports.VolumesOf(_call.Peer))
        {
            if (!await tree.Renumbered.KeepAsync(client, (ulong)_call.Procedure << 32 | _call.Xid, _call.Aborted)) return false;
        }

        return true;
    }

    private void WriteClient(Span<byte> client)
    {
        client = client[..ClientBytes];
        if (_call.Peer.IsKnownByName && _call.Caller.MachineName is { Length: > 0 } name)
        {
            Hash.Hash(MemoryMarshal.AsBytes(name.AsSpan()), client);
            return;
        }

        client.Clear();
        if (!_call.PeerAddress.TryWriteBytes(client, out var written) || written == ClientBytes) return;

        // IPv4 addresses are written as IPv4-mapped IPv6.
        client[..written].CopyTo(client[12..]);
        client[..written].Clear();
        client[10] = client[11] = 0xFF;
    }

    private void WriteRequest(Span<byte> request)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(request, _call.Xid);
        BinaryPrimitives.WriteUInt32LittleEndian(request[4..], _call.Procedure);
        Hash.Hash(_call.Arguments.Span, request.Slice(8, SipHash.HashBytes));
        WriteCredentials(request.Slice(8 + SipHash.HashBytes, SipHash.HashBytes));
    }

    // Without the machine name, which affects no decision.
    private void WriteCredentials(Span<byte> hash)
    {
        Span<byte> bytes = stackalloc byte[CredentialBytesMax];
        var caller = _call.Caller;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, (uint)caller.Flavor);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[4..], caller.UserId);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[8..], caller.GroupId);
        var length = 12;
        foreach (var group in caller.SentGroups)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes[length..], group);
            length += sizeof(uint);
        }

        Hash.Hash(bytes[..length], hash);
    }
}
