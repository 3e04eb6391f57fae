using System.Net;
using Gateway.Network.Addresses;
using Gateway.Nfs.Locks;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>
/// Passes NLM_GRANTED from a gateway's pod to the lock manager of this machine, which accepts it only from the address that was mounted
/// (ADR 47). A caller needs the file's handle, which cannot be guessed.
/// </summary>
/// <param name="routes">See <see cref="ServiceRoutes.List"/>.</param>
internal sealed class GrantRelay(Func<Dictionary<IPEndPoint, IPAddress>> routes, ILogger logger) : IRpcProgram
{
    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(5);

    public uint Number => Nlm4Protocol.Program;

    public uint VersionMin => Nlm4Protocol.Version;

    public uint VersionMax => Nlm4Protocol.Version;

    public string Name => "nlm";

    public int PortmapPort { private get; init; } = PortmapProtocol.Port;

    /// <inheritdoc cref="ConnectionTracking.TranslateSource"/>
    public Action<IPEndPoint, IPEndPoint, IPAddress> TranslateSource { private get; init; } = ConnectionTracking.TranslateSource;

    public async ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        if (call.Procedure != (uint)Nlm4Procedure.Granted) return RpcAcceptStatus.ProcedureUnavailable;
        if (!Nlm4TestArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var (cookie, status) = (args.Cookie.ToArray(), Nlm4Status.Denied);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
        patience.CancelAfter(CallMax);

        // The gateway does not know which Service was mounted. A call from a wrong one is denied, and changes nothing.
        var services = routes().OrderByDescending(route => route.Value.Equals(call.PeerAddress)).Select(route => route.Key.Address);
        foreach (var service in services.Distinct().Where(service => service.AddressFamily == call.PeerAddress.AddressFamily))
        {
            status = await PassAsync(call, service, patience.Token);
            if (status != Nlm4Status.Denied) break;
        }

        new Nlm4Result { Cookie = cookie, Status = status }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    private async Task<Nlm4Status> PassAsync(RpcContext call, IPAddress service, CancellationToken cancellation)
    {
        using var link = new LockManagerLink(call.Peer.LocalAddress, call.Peer.LocalAddress, PortmapPort)
        {
            Connecting = (from, to) => TranslateSource(from, to, service),
        };
        try
        {
            return await link.GrantedAsync(writer => writer.WriteRaw(call.Arguments.Span), cancellation) ?? Nlm4Status.Failed;
        }
        catch (Exception error) when (RpcClient.IsFailure(error))
        {
            Log.GrantNotRelayed(logger, error.Message);

            // After any reply but "granted" the gateway frees the lock, which the kernel may have taken.
            if (link.WasSent) call.Disconnect();
            return Nlm4Status.Failed;
        }
    }
}
