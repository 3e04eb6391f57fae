using System.Diagnostics;
using System.Net.Sockets;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Tests.Nfs;

namespace Gateway.Bench.Micro;

/// <summary>Repeats calls on a connection with any protection, and checks every reply. Its own cryptography is part of the cost.</summary>
internal sealed class NfsLoadClient(NfsConnection connection) : IDisposable
{
    private readonly Stream _stream = connection.Socket.Tls ?? (Stream)new NetworkStream(connection.Socket.Socket);
    private readonly XdrWriter _calls = new();
    private readonly byte[] _replies = new byte[4 << 20];
    private uint _xid = connection.Gss?.Sequence ?? 0;
    private int _filled;

    /// <summary>Returns calls a second.</summary>
    public double Measure(Nfs3Procedure procedure, Func<byte[]> arguments, int depth, TimeSpan time)
    {
        var (clock, sent, answered) = (Stopwatch.StartNew(), 0, 0);
        do
        {
            for (; sent - answered < depth && clock.Elapsed < time; sent++) Add(procedure, arguments());
            Flush();
            if (answered < sent) answered += Receive();
        }
        while (answered < sent || clock.Elapsed < time);

        return answered / clock.Elapsed.TotalSeconds;
    }

    public void Dispose()
    {
        _stream.Dispose();
        _calls.Dispose();
        connection.Dispose();
    }

    // The transaction id is also the sequence number.
    private void Add(Nfs3Procedure procedure, byte[] arguments)
    {
        var start = _calls.ReserveUInt32();
        if (connection.Gss is { } gss)
        {
            gss.Write(_calls, ++_xid, Nfs3Protocol.Program, 3, (uint)procedure, arguments);
        }
        else
        {
            _calls.Advance(RpcCall.WriteHeader(_calls.GetSpan(512), ++_xid, Nfs3Protocol.Program, 3, (uint)procedure, connection.Credentials));
            _calls.WriteRaw(arguments);
        }

        _calls.PatchUInt32(start, 0x8000_0000 | (uint)(_calls.Length - start - RecordMark.Bytes));
        if (_calls.Length > 256 << 10) Flush();
    }

    private void Flush()
    {
        if (_calls.Length > 0) _stream.Write(_calls.WrittenSpan);
        _calls.Truncate(0);
    }

    private int Receive()
    {
        _filled += _stream.ReadAtLeast(_replies.AsSpan(_filled), 1);
        var (rest, count) = (_replies.AsMemory(0, _filled), 0);
        for (; rest.Length >= RecordMark.Bytes && RecordMark.Bytes + RecordMark.Read(rest.Span).FragmentBytes is var end && end <= rest.Length; count++)
        {
            var record = rest[RecordMark.Bytes..end];
            if (!RpcReplyHeader.TryParse(record.Span, out var header) || !header.Succeeded) throw new IOException($"{header}");

            var results = connection.Gss?.Open(record, header, header.Xid) ?? record[header.HeaderBytes..];
            if ((Nfs3Status)new XdrReader(results.Span).ReadUInt32() is var status and not Nfs3Status.Ok) throw new IOException($"{status}");

            rest = rest[end..];
        }

        if (count > 0) rest.CopyTo(_replies);
        _filled = rest.Length;
        return count;
    }
}
