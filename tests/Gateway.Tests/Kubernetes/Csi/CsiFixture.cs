using System.Net;
using System.Net.Sockets;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.Provisioning;
using Gateway.Kubernetes.Csi.V1;
using Gateway.Protocol.Mount;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Nfs;
using Gateway.Tests.Nfs.Rpc;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>The controller on its socket, in front of a whole gateway. Loopback may mount claims.</summary>
public abstract class CsiFixture : ApiFixture
{
    protected const long Size = 1 << 20;

    private CsiServer _server = null!;
    private uint _xid;

    private protected static VolumeCapability Shared => new()
    {
        Mount = new(),
        AccessMode = new() { Mode = VolumeCapability.Types.AccessMode.Types.Mode.MultiNodeMultiWriter },
    };

    protected string SocketPath => Path.Combine(Options.Process.DataDirectory, "csi");

    protected GrpcChannel Channel { get; private set; } = null!;

    private protected DriverClient Driver { get; private set; } = null!;

    private protected Controller.ControllerClient Client => new(Channel);

    [SetUp]
    public async Task StartController()
    {
        Driver = new DriverClient(new Uri($"https://127.0.0.1:{Options.HttpPort}"), DriverCredentials.Issue(Secret, TimeProvider.System), TimeProvider.System);
        _server = await ListenAsync(SocketPath, Driver);
        Channel = Connect(SocketPath);
        await AskAsync("PUT claim-machines/here", new { hostName = "here", addresses = new[] { "127.0.0.1" } });
    }

    [TearDown]
    public async Task StopController()
    {
        Channel.Dispose();
        await _server.DisposeAsync();
        Driver.Dispose();
    }

    private protected static Task<CsiServer> ListenAsync(string socket, DriverClient driver) =>
        CsiServer.ListenAsync(socket, CsiIdentity.DefaultDriverName, new CsiController(driver), NullLoggerFactory.Instance);

    internal static GrpcChannel Connect(string path) => GrpcChannel.ForAddress("http://localhost", new()
    {
        DisposeHttpClient = true,
        HttpHandler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, cancellation) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            },
        },
    });

    /// <summary>Repeats a call whose outcome is open, as the sidecars do. A busy machine can cause that at any time.</summary>
    protected static async Task<T> SettleAsync<T>(Func<AsyncUnaryCall<T>> call, StatusCode? final = null)
    {
        T answer = default!;
        await UntilAsync(async () =>
        {
            try
            {
                answer = await call();
                return true;
            }
            catch (RpcException error) when (error.StatusCode is StatusCode.Aborted or StatusCode.Unavailable && error.StatusCode != final)
            {
                return false;
            }
        });
        return answer;
    }

    protected static async Task<T> TwiceAsync<T>(Func<AsyncUnaryCall<T>> call)
    {
        var first = await SettleAsync(call);
        Assert.That(await SettleAsync(call), Is.EqualTo(first));
        return first;
    }

    protected static async Task RefusedAsync<T>(StatusCode code, Func<AsyncUnaryCall<T>> call)
    {
        for (var round = 0; round < 2; round++)
            await Assert.ThatAsync(() => SettleAsync(call, code), Throws.InstanceOf<RpcException>().With.Property("StatusCode").EqualTo(code));
    }

    private protected static CreateVolumeRequest Request(string name, Action<CreateVolumeRequest>? change = null)
    {
        var request = new CreateVolumeRequest
        {
            Name = name,
            CapacityRange = new() { RequiredBytes = Size },
            VolumeCapabilities = { Shared },
            Parameters = { ["server"] = "nas.example:2049", ["csi.storage.k8s.io/pvc/name"] = "data" },
        };
        change?.Invoke(request);
        return request;
    }

    private protected static Action<CreateVolumeRequest> With(string parameter, string value) => request => request.Parameters[parameter] = value;

    private protected static Action<CreateVolumeRequest> Sized(long required, long limit = 0) =>
        request => request.CapacityRange = new() { RequiredBytes = required, LimitBytes = limit };

    private protected static Action<CreateVolumeRequest> FromClaim(string id) => request => request.VolumeContentSource = new() { Volume = new() { VolumeId = id } };

    private protected static Action<CreateVolumeRequest> FromSnapshot(string id) =>
        request => request.VolumeContentSource = new() { Snapshot = new() { SnapshotId = id } };

    private protected async Task<Volume> CreateAsync(string name, Action<CreateVolumeRequest>? change = null) =>
        (await TwiceAsync(() => Client.CreateVolumeAsync(Request(name, change)))).Volume;

    private protected async Task<Snapshot> SnapAsync(string name, string source) =>
        (await TwiceAsync(() => Client.CreateSnapshotAsync(new() { Name = name, SourceVolumeId = source }))).Snapshot;

    protected Task DeleteAsync(string id) => TwiceAsync(() => Client.DeleteVolumeAsync(new() { VolumeId = id }));

    protected async Task AddVolumeAsync(string name)
    {
        await AskAsync("POST volumes", new { name });
        await UntilAsync(async () => await StatusAsync($"GET volumes/{name}/claims") == 200);
    }

    private protected async Task<NfsConnection> ConnectNfsAsync(string from = "127.0.0.1")
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        await socket.ConnectAsync(IPAddress.Loopback, Options.NfsPort);

        // Another connection's recorded replies must not match.
        return new NfsConnection(new RpcSocket(socket) { Patience = Patience }, NfsConnection.RootUser) { NextXid = _xid += 10_000 };
    }

    private protected static async Task<Nfs3Handle> MountAsync(NfsConnection nfs, Volume volume)
    {
        var (status, handle) = await nfs.MountAsync(volume.VolumeContext["path"]);
        Assert.That(status, Is.EqualTo(MountStatus.Ok));
        return handle;
    }
}
