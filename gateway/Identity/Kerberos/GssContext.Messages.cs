namespace Gateway.Identity.Kerberos;

// The protection of single messages, which must arrive in order.
internal sealed unsafe partial class GssContext
{
    public byte[] Sign(ReadOnlySpan<byte> message) => Sign(message, stackalloc byte[MicBytesMax]).ToArray();

    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> mic)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = message, token = mic)
            return GssApi.VerifyMic(out _, handle, new(message.Length, input), new(mic.Length, token), 0) == 0;
    }

    public byte[] Wrap(ReadOnlySpan<byte> message, bool encrypts = true)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = message)
        {
            var major = GssApi.Wrap(out var minor, handle, encrypts ? 1 : 0, 0, new(message.Length, input), 0, out var output);
            GssException.ThrowIfFailed(major, minor);
            return output.Take();
        }
    }

    /// <summary>Null if the token is forged, out of order, or less protected than required.</summary>
    public byte[]? Unwrap(ReadOnlySpan<byte> token, bool mustBeEncrypted = true)
    {
        using var scope = _gate.EnterScope();
        fixed (byte* input = token)
        {
            var major = GssApi.Unwrap(out _, handle, new(token.Length, input), out var output, out var encrypted, 0);
            var message = output.Take();
            return major == 0 && (encrypted != 0 || !mustBeEncrypted) ? message : null;
        }
    }
}
