using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>Reads the calls of the load for the <see cref="BareServer"/>, and answers each with a success.</summary>
internal sealed class BareConnection(Socket socket, BareCopies copies)
{
    private const int BlockBytes = 1 << 20;
    private const uint LastFragment = 0x8000_0000;

    // Results as words (RFC 1813). No attributes follow, and each handle is one word.
    private static readonly uint[] Mounted = [0, 4, 1, 0];
    private static readonly uint[] Made = [0, 1, 4, 1, 0, 0, 0];
    private static readonly uint[] Written = [0, 0, 0, 0, (uint)Nfs3Stability.FileSync, 0, 0];
    private static readonly uint[] Done = [0, 0, 0];

    private readonly byte[] _read = new byte[BlockBytes + 64];

    public void Serve()
    {
        using var input = new BufferedStream(new NetworkStream(socket), 128 << 10);
        Span<byte> mark = stackalloc byte[4];
        while (input.ReadAtLeast(mark, mark.Length, throwOnEndOfStream: false) == mark.Length)
        {
            var length = (int)(Word(mark, 0) & ~LastFragment);
            var call = ArrayPool<byte>.Shared.Rent(length);
            input.ReadExactly(call, 0, length);
            Answer(new ArraySegment<byte>(call, 0, length));
        }
    }

    /// <summary>Answers changes that a majority has, with one system call. Any thread.</summary>
    public void Acknowledge(List<BareChange> changes)
    {
        Span<byte> replies = stackalloc byte[changes.Count * 64];
        var length = 0;
        foreach (var change in changes) length += WriteReply(replies[length..], change.Xid, ResultOf(change.Procedure), 0);
        Send(replies[..length]);
    }

    private static uint Word(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt32BigEndian(bytes[at..]);

    private static uint[] ResultOf(Nfs3Procedure procedure) => procedure switch
    {
        Nfs3Procedure.Create or Nfs3Procedure.MkDir => Made,
        Nfs3Procedure.Write => Written,
        _ => Done,
    };

    private static int WriteReply(Span<byte> reply, uint xid, ReadOnlySpan<uint> result, int contentBytes)
    {
        ReadOnlySpan<uint> header = [LastFragment | (uint)(24 + 4 * result.Length + contentBytes), xid, 1, 0, 0, 0, 0];
        for (var i = 0; i < header.Length + result.Length; i++)
            BinaryPrimitives.WriteUInt32BigEndian(reply[(4 * i)..], i < header.Length ? header[i] : result[i - header.Length]);
        return 4 * (header.Length + result.Length);
    }

    private void Answer(ArraySegment<byte> call)
    {
        var (xid, isMount, procedure) = (Word(call, 0), Word(call, 12) == MountProtocol.Program, (Nfs3Procedure)Word(call, 20));
        if (!isMount && procedure is not (Nfs3Procedure.Read or Nfs3Procedure.Lookup or Nfs3Procedure.GetAttr))
        {
            var isBlock = call.Count > BlockBytes;
            copies.Add(new BareChange(this, xid, procedure, isBlock ? call[^BlockBytes..] : call, isBlock));
            return;
        }

        // A READ ends with its offset and count.
        var count = procedure == Nfs3Procedure.Read ? (int)Word(call, call.Count - 4) : 0;
        var length = WriteReply(_read, xid, isMount ? Mounted : Done, count);
        if (count > 0) copies.Read(BinaryPrimitives.ReadInt64BigEndian(call[^12..]), _read.AsSpan(length, count));
        Send(_read.AsSpan(0, length + count));
        ArrayPool<byte>.Shared.Return(call.Array!);
    }

    private void Send(ReadOnlySpan<byte> bytes)
    {
        lock (_read) socket.Send(bytes);
    }
}
