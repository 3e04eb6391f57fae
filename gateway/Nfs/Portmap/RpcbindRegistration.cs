using System.Net;
using System.Net.Sockets;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Nsm;
using Gateway.Protocol.Portmap;
using Gateway.Protocol.Rquota;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Portmap;

/// <summary>Registers our programs with this machine's rpcbind, and unregisters them at shutdown.</summary>
/// <remarks>
/// rpcbind lets only this machine register: over its local socket, or over loopback TCP from a reserved port. A program that another
/// responsive server has registered is left alone: a machine that is a client too has its own status monitor. Threading:
/// one call at a time; any thread may read the properties.
/// </remarks>
internal sealed class RpcbindRegistration(
    IReadOnlyList<PortmapService> services, IPAddress listen, ILogger<RpcbindRegistration> logger)
{
    private const string LocksRefused = "rpcbind lists another lock manager and refuses to replace it, so locks of NFS clients can hang; "
        + "unmount NFSv3 on this machine and mount it with nolock, or remove the entry: sudo rpcinfo -d 100021 4";

    /// <summary>Mappings looked at in rpcbind's list.</summary>
    private const int KnownMax = 1024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly HashSet<uint> _taken = [];
    private readonly HashSet<RpcbindMapping> _refused = [];
    private volatile RpcbindMapping[] _registered = [];
    private bool _hasReplaced;

    /// <summary>Where rpcbind listens locally.</summary>
    public string SocketPath { get; init; } = "/run/rpcbind.sock";

    /// <summary>Where rpcbind listens on TCP.</summary>
    public IPEndPoint TcpEndPoint { get; init; } = new(IPAddress.Loopback, PortmapProtocol.Port);

    /// <summary>Number of program versions and transports that rpcbind knows as ours.</summary>
    public int RegisteredCount => _registered.Length;

    /// <summary>True if rpcbind directs clients here for all programs that they need. Another status monitor is as good as ours.</summary>
    public bool IsComplete => services.Where(service => service.Program is not (NsmProtocol.Program or RquotaProtocol.Program))
        .All(service => _registered.Any(mapping => mapping.Program == service.Program && mapping.Version == service.Version));

    /// <summary>Registers what rpcbind does not list; false when there is no rpcbind.</summary>
    /// <remarks>Only the first registration replaces stale entries, so that two servers never replace each other in turns.</remarks>
    /// <exception cref="IOException">rpcbind keeps another lock manager. See also <see cref="IsPeerTrouble"/>.</exception>
    public async Task<bool> RegisterAsync(CancellationToken cancellation)
    {
        using var rpcbind = await TryConnectAsync(cancellation);
        if (rpcbind is null)
        {
            if (!cancellation.IsCancellationRequested) _registered = [];
            return false;
        }

        var kept = await CompleteAsync(rpcbind, cancellation);
        _hasReplaced = true;

        // On its local socket, rpcbind lets only root remove the entry of another user, such as the kernel's.
        return kept.Exists(one => one is { Program: Nlm4Protocol.Program, Version: 4 }) ? throw new IOException(LocksRefused) : true;
    }

    /// <summary>Removes what <see cref="RegisterAsync"/> registered.</summary>
    public async Task UnregisterAsync(CancellationToken cancellation)
    {
        if (_registered.Length == 0) return;

        using var rpcbind = await TryConnectAsync(cancellation);
        try
        {
            foreach (var mapping in _registered.TakeWhile(_ => rpcbind is not null))
                await ChangeAsync(rpcbind!, RpcbindProcedure.Unset, mapping, cancellation);
        }
        catch (Exception error) when (IsPeerTrouble(error))
        {
            logger.RpcbindFailed(error.Message);
        }

        _registered = [];
    }

    /// <summary>True for the errors that rpcbind can cause.</summary>
    public static bool IsPeerTrouble(Exception error) =>
        error is IOException or SocketException or OperationCanceledException or ProtocolViolationException;

    private async Task<RpcClient?> TryConnectAsync(CancellationToken cancellation)
    {
        foreach (var endPoint in new EndPoint[] { new UnixDomainSocketEndPoint(SocketPath), TcpEndPoint })
        {
            try
            {
                using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
                patience.CancelAfter(Patience);
                return await RpcClient.ConnectAsync(endPoint, RpcCredentials.None, reservedPort: true, patience.Token);
            }
            catch (Exception error) when (IsPeerTrouble(error))
            {
                // No rpcbind at this endpoint, so try the next. A machine without rpcbind is normal.
            }
        }

        return null;
    }

    private IEnumerable<RpcbindMapping> MappingsOf(PortmapService service)
    {
        foreach (var network in service.NetworkIds)
        {
            var is6 = network.EndsWith('6');
            if (listen.AddressFamily == AddressFamily.InterNetworkV6 ? is6 : !is6)
                yield return Mapping(service, network, listen);
            else if (listen.Equals(IPAddress.IPv6Any))
                yield return Mapping(service, network, IPAddress.Any);
        }
    }

    private static RpcbindMapping Mapping(PortmapService service, string network, IPAddress host) =>
        new(service.Program, service.Version, network, UniversalAddress.Format(host, service.Port), "superuser");

    // rpcbind decides on the owner of an entry itself.
    private static bool IsSame(RpcbindMapping ours, RpcbindMapping listed) => ours == listed with { Owner = ours.Owner };

    /// <returns>The entries of others that were to be replaced, and are still there.</returns>
    private async Task<List<RpcbindMapping>> CompleteAsync(RpcClient rpcbind, CancellationToken cancellation)
    {
        var (wanted, listed) = (services.SelectMany(MappingsOf).ToList(), await ListAsync(rpcbind, cancellation));
        _registered = [.. wanted.Where(ours => listed.Exists(one => IsSame(ours, one)))];
        var missing = wanted.Except(_registered).ToList();
        var taken = await FindTakenAsync(
            listed.Where(one => missing.Exists(ours => ours.Program == one.Program) && !wanted.Exists(ours => IsSame(ours, one))),
            cancellation);

        // A lock manager without an NFS server is that of this machine's NFS client. The locks of our clients would hang there (ADR 4).
        if (!taken.Contains(Nfs3Protocol.Program) && !IPAddress.IsLoopback(listen)) taken.Remove(Nlm4Protocol.Program);
        _taken.IntersectWith(taken);
        foreach (var program in taken.Where(_taken.Add)) logger.RpcbindProgramTaken(program);

        var before = RegisteredCount;
        foreach (var mapping in missing.Where(ours => !taken.Contains(ours.Program))) await SetAsync(rpcbind, mapping, cancellation);
        if (RegisteredCount > before) logger.RpcbindRegistered(RegisteredCount);

        var refused = missing.Except(_registered).Where(ours => !taken.Contains(ours.Program)).ToList();
        return listed.FindAll(one => refused.Exists(ours => IsSame(ours, one with { Address = ours.Address })));
    }

    private async Task SetAsync(RpcClient rpcbind, RpcbindMapping mapping, CancellationToken cancellation)
    {
        // SET would refuse to replace an existing entry.
        await ChangeAsync(rpcbind, RpcbindProcedure.Unset, mapping, cancellation);
        if (await ChangeAsync(rpcbind, RpcbindProcedure.Set, mapping, cancellation))
            _registered = [.. _registered, mapping];
        else if (_refused.Add(mapping))
            logger.RpcbindRefused(mapping.Program, mapping.Version, mapping.NetworkId);
    }

    private static async Task<bool> ChangeAsync(
        RpcClient rpcbind, RpcbindProcedure procedure, RpcbindMapping mapping, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Patience);
        var answer = await rpcbind.CallAsync(
            PortmapProtocol.Program, PortmapProtocol.RpcbindVersion4, (uint)procedure, mapping.Write, patience.Token);
        return answer.Succeeded && new XdrReader(answer.Results.Span).ReadBoolean();
    }

    // A dump, because GETADDR answers for the transport it was asked on, and that is the local socket.
    private static async Task<List<RpcbindMapping>> ListAsync(RpcClient rpcbind, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Patience);
        var answer = await rpcbind.CallAsync(
            PortmapProtocol.Program, PortmapProtocol.RpcbindVersion4, (uint)RpcbindProcedure.Dump, null, patience.Token);
        var known = new List<RpcbindMapping>();
        return answer.Succeeded && RpcbindMapping.TryParseList(answer.Results.Span, KnownMax, known)
            ? known
            : throw new ProtocolViolationException("Its list of programs cannot be read.");
    }

    // The programs to leave to other servers. At the first registration, those must be on another port and reply to a NULL call.
    private async Task<HashSet<uint>> FindTakenAsync(IEnumerable<RpcbindMapping> others, CancellationToken cancellation)
    {
        if (_hasReplaced) return [.. others.Select(mapping => mapping.Program)];

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Patience);
        var taken = new HashSet<uint>();
        foreach (var mapping in others.Where(mapping => mapping.NetworkId == UniversalAddress.Tcp))
        {
            if (taken.Contains(mapping.Program) || !UniversalAddress.TryParse(mapping.Address, out var endPoint)) continue;

            var isElsewhere = services.All(service => service.Port != endPoint.Port);
            if (isElsewhere && await IsAliveAsync(mapping, endPoint.Port, patience.Token)) taken.Add(mapping.Program);
        }

        return taken;
    }

    private static async Task<bool> IsAliveAsync(RpcbindMapping mapping, int port, CancellationToken cancellation)
    {
        try
        {
            using var other = await RpcClient.ConnectAsync(
                new IPEndPoint(IPAddress.Loopback, port), RpcCredentials.None, reservedPort: false, cancellation);
            return (await other.CallAsync(mapping.Program, mapping.Version, 0, null, cancellation)).Succeeded;
        }
        catch (Exception error) when (IsPeerTrouble(error))
        {
            return false;
        }
    }
}
