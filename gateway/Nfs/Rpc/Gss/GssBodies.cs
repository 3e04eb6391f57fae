using System.Buffers.Binary;
using Gateway.Identity.Kerberos;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>Opens arguments and protects results, each in its own buffer (RFC 2203 §5.3.2).</summary>
/// <remarks>
/// <code>
/// integrity   opaque (sequence number | body) | opaque MIC
/// privacy     opaque wrap(sequence number | body)
/// </code>
/// </remarks>
internal static class GssBodies
{
    public static void SetVerifier(ReplyBuffer reply, GssContext context, uint number)
    {
        Span<byte> signed = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(signed, number);
        reply.SetVerifier(RpcAuthFlavor.Gss, context.Sign(signed, stackalloc byte[GssContext.MicBytesMax]));
    }

    /// <summary>False if the body is malformed, altered, or that of another call.</summary>
    public static bool TryOpen(GssContext context, RpcGssProtection protection, uint sequence, ref Memory<byte> body)
    {
        if (protection == RpcGssProtection.None) return true;

        var reader = new XdrReader(body.Span);
        var length = reader.ReadOpaque(RpcLimits.RecordBytesMax).Length;
        var mic = protection == RpcGssProtection.Integrity ? reader.ReadOpaque(RpcBounds.AuthBytesMax) : default;
        if (!reader.IsComplete) return false;

        var inner = body.Slice(sizeof(uint), length);
        var isGenuine = protection == RpcGssProtection.Integrity
            ? context.VerifyUnordered(inner.Span, mic)
            : context.TryUnwrapUnordered(inner.Span, out length);
        if (!isGenuine || length < sizeof(uint) || BinaryPrimitives.ReadUInt32BigEndian(inner.Span) != sequence) return false;

        body = inner[sizeof(uint)..length];
        return true;
    }

    /// <summary>For a call that <see cref="RpcContext.ProtectsResults"/>.</summary>
    /// <exception cref="GssException">The library has failed.</exception>
    public static void Protect(RpcContext call)
    {
        var (reply, context) = (call.Output, call.Session!.Context);
        var inner = reply.Prepend(call.Sequence);
        if (call.Caller.Flavor == RpcAuthFlavor.Krb5p)
        {
            reply.Discard();
            context.Wrap(inner, reply);
            return;
        }

        var mic = context.Sign(inner, stackalloc byte[GssContext.MicBytesMax]);
        reply.Prepend((uint)inner.Length);
        reply.PadSince(0);
        reply.WriteOpaque(mic);
    }
}
