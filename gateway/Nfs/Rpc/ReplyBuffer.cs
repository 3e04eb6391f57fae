using System.Buffers.Binary;
using Gateway.Identity.Kerberos;
using Gateway.Network.Sockets;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>
/// Collects the results of one call in contiguous pooled memory, with room for the headers in front. A large READ
/// asks for its whole count with <see cref="XdrWriter.GetMemory"/>: the data then goes to the socket without
/// another copy.
/// </summary>
/// <remarks>Threading: owned by the call. Bounded by <see cref="RpcLimits.ReplyBytesMax"/>.</remarks>
internal sealed class ReplyBuffer : XdrWriter
{
    private const int SmallBytes = Headroom + 1024;
    private const int EmptyVerifierBytes = 8;
    private const int Headroom = RecordMark.Bytes + RpcReply.HeaderBytesMax + GssContext.MicBytesMax;

    private readonly byte[] _verifier = new byte[EmptyVerifierBytes + GssContext.MicBytesMax];
    private readonly byte[] _small;
    private int _start = Headroom;
    private int _sealedLength;
    private int _verifierBytes;

    public ReplyBuffer()
        : this(GC.AllocateUninitializedArray<byte>(SmallBytes, pinned: true))
    {
    }

    private ReplyBuffer(byte[] small)
        : base(small, Headroom) => _small = small;

    /// <summary>The whole record with its mark; valid after sealing.</summary>
    internal ArraySegment<byte> Record => new(Buffer, _start, _sealedLength);

    /// <summary>For an accepted reply. The default is the empty one.</summary>
    internal void SetVerifier(RpcAuthFlavor flavor, ReadOnlySpan<byte> body)
    {
        Array.Clear(_verifier);
        BinaryPrimitives.WriteUInt32BigEndian(_verifier, (uint)flavor);
        BinaryPrimitives.WriteInt32BigEndian(_verifier.AsSpan(sizeof(uint)), body.Length);
        body.CopyTo(_verifier.AsSpan(EmptyVerifierBytes));
        _verifierBytes = EmptyVerifierBytes + ((body.Length + 3) & ~3);
    }

    /// <summary>Puts a number in front of the results, at most twice. Returns the results with it.</summary>
    internal ReadOnlySpan<byte> Prepend(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(Buffer.AsSpan(_start -= sizeof(uint)), value);
        return Buffer.AsSpan(_start..(Headroom + Length));
    }

    /// <summary>Forgets the results. Their bytes stay until the next write.</summary>
    internal void Discard()
    {
        Truncate(0);
        _start = Headroom;
    }

    /// <summary>Puts the header of an accepted reply, the verifier and the record mark in front of the results.</summary>
    /// <param name="header">With the empty verifier.</param>
    internal void SealAccepted(ReadOnlySpan<byte> header)
    {
        if (_verifierBytes > 0)
        {
            Prepend(header[(RpcReply.VerifierAt + EmptyVerifierBytes)..]);
            Prepend(_verifier.AsSpan(0, _verifierBytes));
            header = header[..RpcReply.VerifierAt];
        }

        Prepend(header);
        var messageBytes = Headroom + Length - _start;
        _start -= RecordMark.Bytes;
        WriteMark(messageBytes);
    }

    /// <summary>What was written is a whole message: puts the record mark in front of it.</summary>
    internal void SealWritten()
    {
        _start -= RecordMark.Bytes;
        WriteMark(Length);
    }

    /// <summary>Discards the results: the whole message is what <paramref name="message"/> holds.</summary>
    internal void Seal(ReadOnlySpan<byte> message)
    {
        _start = 0;
        message.CopyTo(Buffer.AsSpan(RecordMark.Bytes));
        WriteMark(message.Length);
    }

    /// <summary>Back to empty, with only the small buffer.</summary>
    internal void Reset()
    {
        Return(Buffer);
        Restart(_small);
        _start = Headroom;
        _sealedLength = _verifierBytes = 0;
    }

    protected override byte[] Rent(int needed, int wanted)
    {
        if (needed > RpcLimits.ReplyBytesMax)
            throw new InvalidOperationException($"A reply of {needed} bytes is longer than any record.");

        return TransferBuffers.Shared.Rent(Math.Min(wanted, RpcLimits.ReplyBytesMax));
    }

    protected override void Return(byte[] buffer)
    {
        if (buffer != _small) TransferBuffers.Shared.Return(buffer);
    }

    private void Prepend(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Buffer.AsSpan(_start -= bytes.Length));

    private void WriteMark(int messageBytes)
    {
        new RecordMark(messageBytes, Last: true).Write(Buffer.AsSpan(_start));
        _sealedLength = RecordMark.Bytes + messageBytes;
    }
}
