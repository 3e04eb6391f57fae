using System.Net.Sockets;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.Node;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Kubernetes.Csi.Node;

/// <summary>The registration and its <see cref="BareGrpc"/>, with a gRPC client and with single frames.</summary>
public sealed class KubeletRegistrationTests
{
    private const byte Data = 0;
    private const byte Settings = 4;
    private const byte Ping = 6;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly PluginInfo Expected = new() { Type = "CSIPlugin", Name = "nas.example", Endpoint = "/csi.sock", SupportedVersions = { "1.0.0" } };

    private string _directory = null!;
    private KubeletRegistration _registration = null!;

    private string SocketPath => Path.Combine(_directory, "socket");

    [SetUp]
    public async Task StartAsync()
    {
        _directory = Directory.CreateTempSubdirectory("nasgate-kubelet").FullName;
        _registration = await ListenAsync(SocketPath);
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _registration.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task The_kubelet_registers_the_plugin_again_after_its_restart()
    {
        await RegisterAsync(SocketPath);
        await RegisterAsync(SocketPath);
        Assert.That(_registration.Refused.IsCompleted, Is.False);
    }

    [Test]
    public async Task A_refusal_has_its_reason()
    {
        using var channel = CsiFixture.Connect(SocketPath);
        await CallAsync(channel, "NotifyRegistrationStatus", new RegistrationStatus { Error = "too old" }.ToByteArray());
        Assert.That((await _registration.Refused.WaitAsync(Patience)).Message, Is.EqualTo("too old"));
    }

    [Test]
    public async Task A_request_may_be_split_into_frames_and_bytes()
    {
        var status = new RegistrationStatus { Error = "split" }.ToByteArray();
        byte[] request = [0, 0, 0, 0, (byte)status.Length, .. status];
        var replies = await ExchangeAsync(
            1, closes: true, Frame(Data, 0, request[..3]), Frame(Ping, 0, [.. "12345678"u8]), Frame(Data, 0, request[3..]), Frame(Data, 1, []));

        Assert.That((await _registration.Refused.WaitAsync(Patience)).Message, Is.EqualTo("split"));
        Assert.That(replies, Does.StartWith(Convert.ToHexString(Frame(Ping, 1, [.. "12345678"u8]))));
        Assert.That(replies, Does.Contain(Convert.ToHexString(Frame(Data, 0, new byte[5]))));
    }

    [Test]
    public async Task A_bad_request_ends_only_its_connection([Values("long frame", "long request", "cut", "malformed")] string fault)
    {
        var half = Frame(Data, 0, new byte[9000]);
        byte[][] frames = fault switch
        {
            "long frame" => [[0xFF, 0xFF, 0xFF, Data, 1, 0, 0, 0, 1]],
            "long request" => [half, half[..9]],
            "cut" => [half[..100]],
            _ => [Frame(Data, 1, [0, 0, 0, 0, 1, 0xFF])],
        };

        Assert.That(await ExchangeAsync(4096, closes: fault == "cut", frames), Is.Empty);
        await RegisterAsync(SocketPath);
        Assert.That(_registration.Refused.IsCompleted, Is.False);
    }

    [Test]
    public async Task Only_a_stale_socket_is_replaced()
    {
        var (stale, file) = (Path.Combine(_directory, "stale"), Path.Combine(_directory, "file"));
        using var dead = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        dead.Bind(new UnixDomainSocketEndPoint(stale));
        await File.WriteAllTextAsync(file, "data");

        await using var next = await ListenAsync(stale);
        await RegisterAsync(stale);
        foreach (var taken in new[] { file, SocketPath }) await Assert.ThatAsync(() => ListenAsync(taken), Throws.InstanceOf<StartException>());
        Assert.That(await File.ReadAllTextAsync(file), Is.EqualTo("data"));
        await RegisterAsync(SocketPath);
    }

    private static Task<KubeletRegistration> ListenAsync(string path) =>
        KubeletRegistration.ListenAsync(path, new CsiOptions(Expected.Endpoint, Expected.Name, default, default), NullLogger.Instance);

    private static async Task RegisterAsync(string path)
    {
        using var channel = CsiFixture.Connect(path);
        Assert.That(PluginInfo.Parser.ParseFrom(await CallAsync(channel, "GetInfo", [])), Is.EqualTo(Expected));
        Assert.That(await CallAsync(channel, "NotifyRegistrationStatus", new RegistrationStatus { PluginRegistered = true }.ToByteArray()), Is.Empty);
    }

    private static async Task<byte[]> CallAsync(GrpcChannel channel, string name, byte[] request)
    {
        var plain = Marshallers.Create<byte[]>(bytes => bytes, bytes => bytes);
        var method = new Method<byte[], byte[]>(MethodType.Unary, "pluginregistration.Registration", name, plain, plain);
        using var call = channel.CreateCallInvoker().AsyncUnaryCall(method, null, default, request);
        return await call.ResponseAsync.WaitAsync(Patience);
    }

    private static byte[] Frame(byte type, byte flags, byte[] payload) =>
        [0, (byte)(payload.Length >> 8), (byte)(payload.Length & 0xFF), type, flags, 0, 0, 0, (byte)(type == Data ? 1 : 0), .. payload];

    /// <summary>What the plugin sends between its settings and the end of the connection, in hexadecimal.</summary>
    private async Task<string> ExchangeAsync(int bytesPerWrite, bool closes, params byte[][] frames)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath));
        await using var stream = new NetworkStream(socket);
        byte[] all = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. frames.SelectMany(frame => frame)];
        foreach (var part in all.Chunk(bytesPerWrite)) await stream.WriteAsync(part);
        if (closes) socket.Shutdown(SocketShutdown.Send);

        using var replies = new MemoryStream();
        await stream.CopyToAsync(replies).WaitAsync(Patience);
        Assert.That(replies.ToArray()[..9], Is.EqualTo(Frame(Settings, 0, [])));
        return Convert.ToHexString(replies.ToArray().AsSpan(9));
    }
}
