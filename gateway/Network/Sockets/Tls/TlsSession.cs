using System.Runtime.InteropServices;
using static Gateway.Network.Sockets.Tls.OpenSsl;

namespace Gateway.Network.Sockets.Tls;

/// <summary>The server's side of one TLS connection, from memory to memory. Its methods throw <see cref="IOException"/>.</summary>
/// <remarks>Any thread. It works on one record at a time, so the library's buffers stay small.</remarks>
internal sealed class TlsSession() : SafeHandle(0, ownsHandle: true)
{
    public const int RecordBytesMax = 16 << 10;

    // SSL_ERROR_WANT_READ and SSL_ERROR_ZERO_RETURN.
    private const int WantsBytes = 2;
    private const int Closed = 6;

    private readonly Lock _gate = new();
    private nint _input;
    private nint _output;

    public override bool IsInvalid => handle == 0;

    /// <summary>The client has sent close_notify.</summary>
    public bool HasEnded { get; private set; }

    public bool HasClientCertificate => GetPeerCertificate(this) != 0 && GetVerifyResult(this) == 0;

    public static TlsSession Of(TlsIdentity identity)
    {
        var session = NewSession(identity);
        Require(!session.IsInvalid);
        (session._input, session._output) = (NewBuffer(MemoryMethod()), NewBuffer(MemoryMethod()));
        SetBuffers(session, session._input, session._output);
        Require(session._input != 0 && session._output != 0);
        return session;
    }

    /// <summary>Continues the handshake. False if it needs more bytes.</summary>
    public bool TryAccept(ReceivedBytes received)
    {
        using var scope = _gate.EnterScope();
        ClearErrors();
        while (Accept(this) is <= 0 and var result)
        {
            if (!TryFeed(result, received)) return HasEnded ? throw new IOException("the client has ended it") : false;
        }

        return true;
    }

    /// <summary>Decrypts up to one record. Returns 0 if it needs more bytes, or has ended.</summary>
    public int Decrypt(ReceivedBytes received, Span<byte> plain)
    {
        using var scope = _gate.EnterScope();
        ClearErrors();
        while (true)
        {
            var result = Read(this, plain, plain.Length);
            if (result > 0 || !TryFeed(result, received)) return Math.Max(result, 0);
        }
    }

    /// <param name="plain">At most <see cref="RecordBytesMax"/>.</param>
    public void Encrypt(ReadOnlySpan<byte> plain)
    {
        lock (_gate) Require(Write(this, plain, plain.Length) == plain.Length);
    }

    /// <summary>Takes bytes that are to be sent, and returns their number.</summary>
    public int TakeOutput(Span<byte> destination)
    {
        lock (_gate) return Math.Max(0, ReadBuffer(_output, destination, destination.Length));
    }

    protected override bool ReleaseHandle()
    {
        using var scope = _gate.EnterScope();
        _input = _output = 0;
        FreeSession(handle);
        return true;
    }

    private bool TryFeed(int result, ReceivedBytes received)
    {
        var error = GetError(this, result);
        if (error is not (WantsBytes or Closed))
        {
            var (failure, verdict) = (TakeFailure(), GetVerifyResult(this));
            throw verdict == 0 ? failure : new IOException($"its certificate: {Marshal.PtrToStringUTF8(DescribeVerifyResult(verdict))}");
        }

        HasEnded = error == Closed;
        var count = Math.Min(received.Unread.Length, RecordBytesMax);
        if (HasEnded || count == 0) return false;

        Require(WriteBuffer(_input, received.Unread, count) == count);
        received.Consume(count);
        return true;
    }
}
