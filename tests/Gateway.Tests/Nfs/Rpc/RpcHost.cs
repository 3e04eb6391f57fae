using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Nfs.Rpc;

/// <summary>An RPC server on a free loopback port, inside the test's process.</summary>
internal sealed class RpcHost : IAsyncDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().AddSingleton<GatewayMetrics>().BuildServiceProvider();
    private readonly ClientPort _port;

    private RpcHost(IPEndPoint listenAt, RpcLimits limits, TimeProvider time, KnownGroups? groups, IRpcProgram[] programs, UserDirectory? users = null)
    {
        Metrics = _services.GetRequiredService<GatewayMetrics>();
        Security = users is null ? null : new RpcSecurity(users, limits, Metrics, time);
        Handler = new RpcConnectionHandler(programs, limits, Memory, Metrics, time, NullLogger<RpcConnectionHandler>.Instance, groups, Security);
        _port = ClientPort.Listen(PortUse.Nfs, listenAt, Handler.ServeAsync, NullLoggerFactory.Instance);
        EndPoint = new IPEndPoint(IPAddress.Loopback, _port.Address.Port);
    }

    public RpcConnectionHandler Handler { get; }

    public RpcSecurity? Security { get; }

    public TransferMemory Memory { get; } = new();

    public GatewayMetrics Metrics { get; }

    public IPEndPoint EndPoint { get; }

    public static Task<RpcHost> StartAsync(params IRpcProgram[] programs) =>
        StartAsync(new RpcLimits(), TimeProvider.System, programs);

    public static Task<RpcHost> StartAsync(RpcLimits limits, TimeProvider time, params IRpcProgram[] programs) =>
        StartAsync(new IPEndPoint(IPAddress.Loopback, 0), limits, time, programs);

    public static Task<RpcHost> StartAsync(
        IPEndPoint listenAt, RpcLimits limits, TimeProvider time, params IRpcProgram[] programs) =>
        Task.FromResult(new RpcHost(listenAt, limits, time, null, programs));

    public static Task<RpcHost> StartAsync(KnownGroups? groups, params IRpcProgram[] programs) =>
        Task.FromResult(new RpcHost(new IPEndPoint(IPAddress.Loopback, 0), new RpcLimits(), TimeProvider.System, groups, programs));

    public static RpcHost StartWithSecurity(UserDirectory users, RpcLimits limits, TimeProvider time, params IRpcProgram[] programs) =>
        new(new IPEndPoint(IPAddress.Loopback, 0), limits, time, null, programs, users);

    public async Task<RpcSocket> ConnectAsync(IPAddress? from = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (from is not null) socket.Bind(new IPEndPoint(from, 0));
        await socket.ConnectAsync(EndPoint);
        return new RpcSocket(socket);
    }

    public async ValueTask DisposeAsync()
    {
        using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        await _port.StopAsync(soon.Token);
        await _port.DisposeAsync();
        Handler.Dispose();
        Security?.Dispose();
        await _services.DisposeAsync();
    }
}

/// <summary>A simple client connection that sends and receives records.</summary>
internal sealed class RpcSocket(Socket socket) : IDisposable
{
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(10);

    public Socket Socket { get; } = socket;

    /// <summary>Null in clear.</summary>
    public SslStream? Tls { get; set; }

    public static byte[] Call(
        uint xid, uint program, uint version, uint procedure, byte[]? arguments = null, RpcCredentials? caller = null)
    {
        var header = new byte[512];
        var length = RpcCall.WriteHeader(header, xid, program, version, procedure, caller ?? RpcCredentials.None);
        return [.. header[..length], .. arguments ?? []];
    }

    public static byte[] Marked(byte[] record) => Fragment(record, last: true);

    public static byte[] Fragment(byte[] bytes, bool last)
    {
        var framed = new byte[bytes.Length + RecordMark.Bytes];
        new RecordMark(bytes.Length, last).Write(framed);
        bytes.CopyTo(framed, RecordMark.Bytes);
        return framed;
    }

    public async Task SendAsync(byte[] bytes)
    {
        var sent = 0;
        if (Tls is not null) await Tls.WriteAsync(bytes);
        while (Tls is null && sent < bytes.Length) sent += await Socket.SendAsync(bytes.AsMemory(sent));
    }

    /// <summary>The next record, or null when the server closed the connection.</summary>
    public async Task<byte[]?> ReceiveAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        var header = new byte[RecordMark.Bytes];
        if (!await FillAsync(header, patience.Token)) return null;

        var mark = RecordMark.Read(header);
        Assert.That(mark.Last, "replies are sent in one fragment");
        var record = new byte[mark.FragmentBytes];
        return await FillAsync(record, patience.Token) ? record : null;
    }

    public async Task<(RpcReplyHeader Header, byte[] Results)> ReplyAsync()
    {
        var record = await ReceiveAsync();
        Assert.That(record, Is.Not.Null, "the connection was closed");
        Assert.That(RpcReplyHeader.TryParse(record, out var header), "not a reply");
        return (header, record![header.HeaderBytes..]);
    }

    public void Dispose() => Socket.Dispose();

    public static byte[] UInt32(uint value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        return bytes;
    }

    private async Task<bool> FillAsync(Memory<byte> target, CancellationToken cancellation)
    {
        try
        {
            while (target.Length > 0)
            {
                var count = await (Tls?.ReadAsync(target, cancellation) ?? Socket.ReceiveAsync(target, cancellation));
                if (count == 0) return false;
                target = target[count..];
            }

            return true;
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return false;
        }
    }
}
