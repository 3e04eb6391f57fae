using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links;

/// <summary>The node's end of its links: behind a <see cref="LinkListener"/>, and of owners in the same process.</summary>
public sealed class NodeConnectionHandler(INodeVolumes node, LinkTrust trust, TimeProvider time, ILogger<NodeConnectionHandler> logger)
{
    /// <summary>A peer that has not authenticated by then is closed.</summary>
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Other nodes must leave connections for the gateways.</summary>
    private const int NodeLinksMax = 256;

    /// <summary>Peers remembered as already logged.</summary>
    private const int RefusedPeersMax = 1024;

    /// <summary>Content type of a record with a handshake message, the first of every TLS connection (RFC 8446 §5.1).</summary>
    private const byte TlsHandshakeRecord = 22;

    private readonly ConcurrentDictionary<(IPAddress?, LinkRefusal), bool> _refused = new();
    private readonly TicketKey _tickets = TicketKey.Create();
    private int _nodeLinks;

    /// <summary>Serves an accepted connection to its end, and closes it. Does not throw.</summary>
    internal async Task ServeAsync(Socket socket, CancellationToken closed)
    {
        using var accepted = socket;
        await GuardAsync(socket.RemoteEndPoint, async handshake =>
        {
            await using var connection = new LinkStream(new LinkSocket(socket));
            await using var link = await OpenAsync(connection, trust, handshake);
            await RunAsync(link, handshake, closed);
        }, closed);
    }

    /// <summary>Serves one link to its end. Does not throw.</summary>
    /// <param name="link">Not disposed here.</param>
    /// <param name="peer">For the log; null within the process.</param>
    /// <param name="closed">Ends it.</param>
    public Task ServeAsync(IFrameTransport link, EndPoint? peer, CancellationToken closed) =>
        GuardAsync(peer, handshake => RunAsync(link, handshake, closed), closed);

    /// <summary>Accepts only the transport that the node is configured for: encrypted or in clear.</summary>
    /// <exception cref="LinkRefusedException">The peer uses the other transport, or its certificate is not trusted.</exception>
    /// <exception cref="IOException">The peer sends nothing, or the TLS handshake fails.</exception>
    private static async Task<IFrameTransport> OpenAsync(LinkStream connection, LinkTrust trust, CancellationToken cancellation)
    {
        var isTls = await connection.PeekAsync(cancellation) == TlsHandshakeRecord;
        if (isTls && trust.Tls is { } tls) return await tls.AcceptAsync(connection, NodeConnection.ReplyBytesMax, cancellation);

        if (isTls) throw new LinkRefusedException(LinkRefusal.Encrypted);

        var plain = new StreamTransport(connection, connection, NodeConnection.ReplyBytesMax) { Established = connection.Trust };
        if (trust.Tls is not null) await LinkHandshake.RefusePlainAsync(plain.Output, cancellation);
        return plain;
    }

    private async Task RunAsync(IFrameTransport link, CancellationToken handshake, CancellationToken closed)
    {
        var (entry, isFromNode) = await LinkHandshake.AcceptAsync(link, trust, node, handshake);
        using (entry) await (isFromNode ? ServeNodeAsync(link, entry, closed) : ServeGatewayAsync(link, entry, closed));
    }

    private async Task ServeGatewayAsync(IFrameTransport link, NodeEntry entry, CancellationToken closed)
    {
        await using var sources = new SourceLinks(trust, time);
        await RunAsync(link, entry, new SlicePulls(sources.FetchAsync, entry.Requests.WriteSliceAsync, time), closed);
    }

    private async Task ServeNodeAsync(IFrameTransport link, NodeEntry entry, CancellationToken closed)
    {
        try
        {
            if (Interlocked.Increment(ref _nodeLinks) > NodeLinksMax)
                throw new LinkRefusedException(LinkRefusal.Unavailable, $"it already has {NodeLinksMax} links from other nodes");
            await RunAsync(link, entry, pulls: null, closed);
        }
        finally
        {
            Interlocked.Decrement(ref _nodeLinks);
        }
    }

    private async Task RunAsync(IFrameTransport link, NodeEntry entry, SlicePulls? pulls, CancellationToken closed)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(entry.Closing, closed);
        await using var connection = new NodeConnection(entry.Requests, link, _tickets, pulls, time);
        link.Establish();
        link.InPlace?.Serve(entry.Requests.TryReadCached);
        try
        {
            await connection.RunAsync(ended.Token);
        }
        finally
        {
            link.InPlace?.Serve(null);
        }
    }

    // From the first byte to the end of the handshake there is one limit of time.
    private async Task GuardAsync(EndPoint? peer, Func<CancellationToken, Task> serve, CancellationToken closed)
    {
        using var timeout = new CancellationTokenSource(HandshakeTimeout, time);
        using var handshake = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, closed);
        try
        {
            await serve(handshake.Token);
        }
        catch (LinkRefusedException refused)
        {
            LogOnce((peer as IPEndPoint)?.Address, refused);
        }
        catch (WireViolationException violation)
        {
            Log.Violation(logger, peer, violation.Message);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or SocketException)
        {
            Log.Closed(logger, peer, error.Message);
        }
#pragma warning disable CA1031 // A broken invariant of the node ends this link; the node has notified its process.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Log.Broken(logger, peer, error);
        }
    }

    // A peer with a wrong secret retries forever, so it is logged only once.
    private void LogOnce(IPAddress? peer, LinkRefusedException refused)
    {
        if (_refused.Count < RefusedPeersMax && _refused.TryAdd((peer, refused.Reason), true))
            Log.Refused(logger, peer, refused.Cause);
    }
}
