using Gateway.Replication.Wire;

namespace Gateway.Replication.Links;

/// <summary>Where a connection to a node becomes a link: encrypted or in clear, as the node takes them, and no other.</summary>
internal static class LinkEntrance
{
    /// <summary>Content type of a record with a handshake message, the first of every TLS connection (RFC 8446 §5.1).</summary>
    private const byte TlsHandshakeRecord = 22;

    /// <exception cref="LinkRefusedException">The peer uses the other transport, or its certificate is not trusted.</exception>
    /// <exception cref="IOException">The peer sends nothing, or the TLS handshake fails.</exception>
    public static async Task<IFrameTransport> OpenAsync(LinkStream connection, LinkTrust trust, CancellationToken cancellation)
    {
        var isTls = await connection.PeekAsync(cancellation) == TlsHandshakeRecord;
        if (isTls && trust.Tls is { } tls) return await tls.AcceptAsync(connection, NodeConnection.ReplyBytesMax, cancellation);

        if (isTls) throw new LinkRefusedException(LinkRefusal.Encrypted);

        var plain = new StreamTransport(connection, connection, NodeConnection.ReplyBytesMax) { Established = connection.Trust };
        if (trust.Tls is not null) await LinkHandshake.RefusePlainAsync(plain.Output, cancellation);
        return plain;
    }
}
