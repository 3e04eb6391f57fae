using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.Wire;
using Gateway.Replication.Rows;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Rpc;

/// <summary>What all connections of one RPC server share.</summary>
internal sealed class RpcServerState(
    RpcPrograms programs, RpcLimits limits, TransferMemory memory, GatewayMetrics metrics, TimeProvider time, ILogger logger)
{
    public RpcPrograms Programs { get; } = programs;

    public RpcLimits Limits { get; } = limits;

    public GatewayMetrics Metrics { get; } = metrics;

    public TimeProvider Time { get; } = time;

    /// <inheritdoc cref="RpcPeer.IsKnownByName"/>
    public bool KnowsHostsByName { get; set; }

    public RpcContextPool Contexts { get; } = new();

    /// <summary>Shared with other protocols.</summary>
    public TransferMemory Memory { get; } = memory;

    public TransferBudget RequestBudget => Memory.Requests;

    public TransferBudget ReplyBudget => Memory.Replies;

    /// <summary>Bytes one connection may hold now.</summary>
    public long ConnectionShareBytes => Memory.ShareBytes(Limits.ConnectionBytesMax);

    /// <summary>How long a connection may hold memory without progress. Shorter while others wait for memory.</summary>
    public TimeSpan StallMax => Memory.IsWanted ? Limits.StallWantedMax : Limits.StallMax;

    public RpcPeer CreatePeer(long id, TcpConnection connection) =>
        new(id, connection.Remote, connection.Local) { IsKnownByName = KnowsHostsByName, Security = Programs.Security };

    /// <summary>Releases the call's reservations and memory.</summary>
    public void Discard(RpcContext call)
    {
        if (call.RequestCharge > 0) RequestBudget.Return(call.RequestCharge);
        if (call.ReplyCharge > 0) ReplyBudget.Return(call.ReplyCharge);
        Contexts.Return(call);
    }

    /// <summary>Answers the probe for TLS, and completes after the handshake.</summary>
    /// <param name="hasUnread">More bytes have come with the probe. They must never count as protected.</param>
    /// <exception cref="IOException">The handshake has failed.</exception>
    public async ValueTask StartTlsAsync(RpcContext probe, TcpConnection connection, RpcReplies replies, bool hasUnread)
    {
        var peer = probe.Peer;
        if (hasUnread)
        {
            Discard(probe);
            throw new ProtocolViolationException("Bytes in clear follow the probe for TLS.");
        }

        // Earlier calls end in clear, and with the rights of a connection in clear.
        await replies.DrainAsync();
        replies.Admit(probe);
        replies.Answer(probe);
        await replies.DrainAsync();
        await Programs.Security!.Tls.AcceptAsync(connection, peer);
    }

    public bool IsOver(long since, long now, TimeSpan limit) =>
        since != 0 && Time.GetElapsedTime(since, now) > limit;

    public void ReportOpened(RpcPeer peer)
    {
        Metrics.RpcConnectionOpened();
        logger.RpcConnectionOpened(peer.Id, peer.Address, peer.Port);
    }

    public void ReportEnded(RpcPeer peer)
    {
        Metrics.RpcConnectionClosed();
        logger.RpcConnectionEnded(peer.Id);
    }

    public void ReportViolation(RpcPeer peer, string reason)
    {
        Metrics.RpcViolation();
        logger.RpcViolation(peer.Id, peer.Address, reason);
    }

    public void ReportStall(RpcPeer peer, string reason) =>
        logger.RpcConnectionStalled(peer.Id, peer.Address, reason);

    public void ReportFailure(RpcContext call, Exception error)
    {
        logger.RpcCallFailed(error, call.Program, call.Version, call.Procedure);

        // Damaged rows are rebuilt, and the call succeeds when the client repeats it. An error would reach its application.
        if (error is LmdbException { IsDamage: true }) call.Disconnect();
    }

    public void ReportEnd(RpcContext call, RpcAcceptStatus status)
    {
        if (status != RpcAcceptStatus.Success) call.Counters?.CountFailure(call.Procedure);
        if (call.StartedTimestamp == 0) return;

        var elapsed = Time.GetElapsedTime(call.StartedTimestamp);
        Metrics.Waits.Add(elapsed);
        Metrics.RpcDuration.Record(elapsed.TotalSeconds, new KeyValuePair<string, object?>("rpc.program", call.Counters?.Program));
    }
}
