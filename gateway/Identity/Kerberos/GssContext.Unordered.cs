using Gateway.Protocol.Wire;

namespace Gateway.Identity.Kerberos;

// The protection of messages that may overtake each other, without allocations. The caller detects replays.
internal sealed unsafe partial class GssContext
{
    /// <summary>A header of 16 bytes and a checksum. The longest, of SHA-384, has 24.</summary>
    public const int MicBytesMax = 48;

    /// <summary>The other bits of a status only say that a token is out of order.</summary>
    private const uint ErrorBits = 0xFFFF_0000;

    /// <param name="room"><see cref="MicBytesMax"/> long.</param>
    public ReadOnlySpan<byte> Sign(scoped ReadOnlySpan<byte> message, Span<byte> room)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = message)
        {
            GssException.ThrowIfFailed(GssApi.GetMic(out var minor, handle, 0, new(message.Length, input), out var mic), minor);
            return room[..Move(mic, room)];
        }
    }

    public bool VerifyUnordered(ReadOnlySpan<byte> message, ReadOnlySpan<byte> mic)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = message, token = mic)
            return (GssApi.VerifyMic(out _, handle, new(message.Length, input), new(mic.Length, token), 0) & ErrorBits) == 0;
    }

    /// <summary>Encrypts the message, and writes the token as an opaque. It may overwrite the message.</summary>
    public void Wrap(ReadOnlySpan<byte> message, XdrWriter output)
    {
        GssBuffer token;
        fixed (byte* input = message)
        {
            using var scope = _gate.EnterScope();
            GssException.ThrowIfFailed(GssApi.Wrap(out var minor, handle, 1, 0, new(message.Length, input), 0, out token), minor);
        }

        try
        {
            output.WriteOpaque(token.Span);
        }
        finally
        {
            token.Release();
        }
    }

    /// <summary>Overwrites the beginning of the token with its message. False if it is forged, or not encrypted.</summary>
    public bool TryUnwrapUnordered(Span<byte> token, out int messageBytes)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = token)
        {
            var major = GssApi.Unwrap(out _, handle, new(token.Length, input), out var message, out var encrypted, 0);
            messageBytes = Move(message, token);
            return (major & ErrorBits) == 0 && encrypted != 0;
        }
    }

    private static int Move(GssBuffer buffer, Span<byte> destination)
    {
        try
        {
            buffer.Span.CopyTo(destination);
            return buffer.Span.Length;
        }
        finally
        {
            buffer.Release();
        }
    }
}
