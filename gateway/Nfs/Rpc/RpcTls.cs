using System.Net;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Network.Sockets.Tls;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;

namespace Gateway.Nfs.Rpc;

/// <summary>The probe and the handshakes of RPC with TLS (RFC 9289). Any thread.</summary>
internal sealed class RpcTls(RpcLimits limits, RpcReports reports, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<IPAddress> _shaking = [];

    /// <summary>Returns what to present at one of our addresses. Null if TLS is not offered.</summary>
    public Func<IPAddress, TlsIdentity>? Identities { private get; set; }

    public RpcRouting Probe(RpcContext call, in RpcCall header)
    {
        if (Identities is null) return call.Deny(RpcAuthStatus.RejectedCredential);
        if (header.Procedure != 0 || !header.Credential.IsEmpty || call.Peer.UsesTls) return call.Deny(RpcAuthStatus.BadCredential);
        if (!header.HasNoVerifier) return call.Deny(RpcAuthStatus.BadVerifier);
        if (!OpenSsl.IsInstalled)
        {
            reports.Advise(call.PeerAddress, LogonFailure.TlsHandshake, OpenSsl.Missing);
            return call.Deny(RpcAuthStatus.RejectedCredential);
        }

        call.Output.SetVerifier(RpcAuthFlavor.None, "STARTTLS"u8);
        call.Seal(RpcAcceptStatus.Success);
        return RpcRouting.StartsTls;
    }

    /// <exception cref="IOException">The handshake has failed, or there are too many.</exception>
    public async Task AcceptAsync(TcpConnection connection, RpcPeer peer)
    {
        Enter(peer.Address);
        try
        {
            using var deadline = time.CreateTimer(_ => connection.Abort(), null, limits.HandshakeMax, Timeout.InfiniteTimeSpan);
            peer.NoteTls(await TlsChannel.AcceptAsync(connection, Identities!(peer.LocalAddress)));
        }
        catch (IOException error) when (!connection.IsStopped)
        {
            throw Refuse(peer.Address, $"its TLS handshake for NFS failed ({error.Message.TrimEnd('.')}); it needs TLS 1.3, must trust "
                + "the certificate (nasgate certificate --nfs) and mount by a name in it, and may show only one from --nfs-client-ca");
        }
        finally
        {
            lock (_gate) _shaking.Remove(peer.Address);
        }
    }

    private void Enter(IPAddress client)
    {
        lock (_gate)
        {
            if (_shaking.Count < limits.HandshakesMax && _shaking.Count(client.Equals) < limits.AddressHandshakesMax)
            {
                _shaking.Add(client);
                return;
            }
        }

        throw Refuse(client, "too many TLS handshakes for NFS are in progress");
    }

    private IOException Refuse(IPAddress client, string advice)
    {
        reports.Count(RpcRefusal.Handshake);
        reports.Advise(client, LogonFailure.TlsHandshake, advice);
        return new IOException(advice);
    }
}
