using System.Buffers.Binary;
using Gateway.Identity.Kerberos;
using Gateway.Nfs.Rpc.Gss;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Nfs.Rpc;

/// <summary>The client's side of one context of RPCSEC_GSS.</summary>
internal sealed class GssClient(TestTicket ticket, RpcGssProtection protection = RpcGssProtection.None) : IDisposable
{
    private readonly TicketClient _client = new(ticket);
    private byte[] _handle = [];

    /// <summary>Of the latest call.</summary>
    public uint Sequence { get; set; }

    /// <summary>False if the ticket is refused.</summary>
    public async Task<bool> LogOnAsync(RpcSocket socket, Func<byte[], byte[]>? change = null)
    {
        var token = NfsConnection.Encode(writer => writer.WriteOpaque(change?.Invoke(_client.Token) ?? _client.Token));
        await socket.SendAsync(RpcSocket.Marked(Encode(1, Nfs3Protocol.Program, 3, 0, token, RpcGssProcedure.Init)));
        var record = (await socket.ReceiveAsync())!;
        Assert.That(RpcReplyHeader.TryParse(record, out var header) && header.Succeeded, $"{header}");
        Assert.That(RpcGssInitRes.TryParse(record.AsSpan(header.HeaderBytes), out var result));
        if (result.Major != 0) return false;

        _client.Finish(result.Token);
        _handle = result.Handle.ToArray();
        Verify(record, result.Window);
        return true;
    }

    public byte[] Encode(uint xid, uint program, uint version, uint procedure, byte[] arguments, RpcGssProcedure control = RpcGssProcedure.Data) =>
        NfsConnection.Encode(writer => Write(writer, xid, program, version, procedure, arguments, control));

    public void Write(XdrWriter writer, uint xid, uint program, uint version, uint procedure, ReadOnlySpan<byte> arguments, RpcGssProcedure control = RpcGssProcedure.Data)
    {
        var (start, creates) = (writer.Length, control == RpcGssProcedure.Init);
        Span<byte> mic = stackalloc byte[GssContext.MicBytesMax];
        foreach (var word in (ReadOnlySpan<uint>)[xid, 0, 2, program, version, procedure, (uint)RpcAuthFlavor.Gss, 20 + (uint)_handle.Length]) writer.WriteUInt32(word);
        new RpcGssCredential { Procedure = control, Sequence = ++Sequence, Protection = protection, Handle = _handle }.Write(writer);
        var verifier = creates ? [] : _client.Context.Sign(writer.WrittenSpan[start..], mic);
        writer.WriteUInt32((uint)(creates ? RpcAuthFlavor.None : RpcAuthFlavor.Gss));
        writer.WriteOpaque(verifier);
        if (creates || protection == RpcGssProtection.None)
        {
            writer.WriteRaw(arguments);
            return;
        }

        start = writer.Length;
        writer.WriteInt32(sizeof(uint) + arguments.Length);
        writer.WriteUInt32(Sequence);
        writer.WriteRaw(arguments);
        var inner = writer.WrittenSpan[(start + sizeof(uint))..];
        if (protection == RpcGssProtection.Integrity)
        {
            writer.WriteOpaque(_client.Context.Sign(inner, mic));
            return;
        }

        writer.Truncate(start);
        _client.Context.Wrap(inner, writer);
    }

    /// <param name="call">The latest that was encoded.</param>
    public async Task<(RpcReplyHeader Header, byte[] Results)> CallAsync(RpcSocket socket, byte[] call)
    {
        await socket.SendAsync(RpcSocket.Marked(call));
        var record = await socket.ReceiveAsync();
        Assert.That(RpcReplyHeader.TryParse(record, out var header));
        return (header, header.Status == RpcReplyStatus.Accepted ? Open(record, header, Sequence).ToArray() : []);
    }

    /// <summary>Checks an accepted reply, and returns its results.</summary>
    public Memory<byte> Open(Memory<byte> record, in RpcReplyHeader header, uint sequence)
    {
        Verify(record.Span, sequence);
        var results = record[header.HeaderBytes..];
        return !header.Succeeded || GssBodies.TryOpen(_client.Context, protection, sequence, ref results) ? results : throw new IOException("altered results");
    }

    public void Dispose() => _client.Dispose();

    private void Verify(ReadOnlySpan<byte> record, uint number)
    {
        Span<byte> signed = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(signed, number);
        var reader = new XdrReader(record[RpcReply.VerifierAt..]);
        if (reader.ReadUInt32() != (uint)RpcAuthFlavor.Gss || !_client.Context.VerifyUnordered(signed, reader.ReadOpaque(RpcBounds.AuthBytesMax)))
            throw new IOException("a wrong verifier");
    }
}
