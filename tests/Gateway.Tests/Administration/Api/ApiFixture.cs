using System.Net;
using System.Text.Json.Nodes;
using Gateway.Administration.Api.Access;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.EtcdServer;
using Gateway.Identity.Users;
using Gateway.NfsClient;
using Gateway.Replication.Links;
using Gateway.Settings;
using Gateway.SmbClient;
using Gateway.Tests.Hosting;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Administration.Api;

/// <summary>A whole gateway with one node in this process, asked over HTTP.</summary>
public abstract class ApiFixture
{
    protected const string Password = "correct horse";

    protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private CancellationTokenSource _stop = null!;
    private Task _running = null!;

    private protected GatewayOptions Options { get; private set; } = null!;

    private protected ClusterSecret Secret { get; private set; } = null!;

    protected HttpClient Http { get; private set; } = null!;

    protected virtual LogLevel LogLevel => LogLevel.None;

    public static string InRepository(string path) => Path.Combine(AppContext.BaseDirectory, "../../../..", path);

    public static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await holds()) await Task.Delay(100, limit.Token);
    }

    [OneTimeSetUp]
    public async Task StartGateway()
    {
        var data = Directory.CreateTempSubdirectory("nasgate-api").FullName;
        Options = LocalGateway.Options(data) with
        {
            Process = LocalGateway.Options(data).Process with { SecretFile = Path.Combine(data, "secret"), LogLevel = LogLevel },
            NfsPort = FreePort.Find(),
            HttpPort = FreePort.Find(),
            Smb = new SmbOptions { Port = FreePort.Find(), Shares = ShareSettings.Default },
        };
        Secret = ClusterSecret.FromKey(SharedSecret.LoadOrCreate(Options.Process.SecretFile));
        Prepare();
        _stop = new CancellationTokenSource();
        Http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{Options.HttpPort}/api/v1/") };
        _running = RunGatewayAsync(_stop.Token);
        await UntilAsync(IsReadyAsync);
    }

    [OneTimeTearDown]
    public async Task StopGateway()
    {
        await _stop.CancelAsync();
        await _running;
        _running.Dispose();
        _stop.Dispose();
        Http.Dispose();
        Directory.Delete(Options.Process.DataDirectory, recursive: true);
    }

    protected virtual Task RunGatewayAsync(CancellationToken stopping) => UpProcess.RunAsync(Options, nodeCount: 1, witness: false, stopping);

    protected virtual Task<bool> IsReadyAsync() => HasFirstUserAsync();

    protected virtual void Prepare()
    {
    }

    /// <param name="token">Null for that of somebody who has the secret.</param>
    protected async Task<HttpResponseMessage> SendAsync(string operation, object? body = null, string? token = null)
    {
        var words = operation.Split(' ', 2);
        using var request = new HttpRequestMessage(HttpMethod.Parse(words[0]), words[1]);
        request.Content = body is null ? null : body as HttpContent ?? JsonContent.Create(body);
        token ??= new TokenSeal(Secret, TimeProvider.System).SealBriefly(new ApiIdentity(IdentityKind.Machine, "test", Role.Administrator));
        request.Headers.Authorization = new("Bearer", token);
        return await Http.SendAsync(request);
    }

    /// <summary>Asks again while the limit of requests refuses.</summary>
    protected async Task<int> StatusAsync(string operation, object? body = null, string? token = null) =>
        (int)(await SendPatientlyAsync(operation, body, token)).StatusCode;

    protected async Task<JsonNode> AskAsync(string operation, object? body = null, string? token = null)
    {
        using var response = await SendPatientlyAsync(operation, body, token);
        var text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, $"{operation}: {text}");
        return JsonNode.Parse(text.Length == 0 ? "{}" : text)!;
    }

    protected async Task<string> LogOnAsync(string name) => (string)(await AskAsync("POST session", new { name, password = Password }, ""))["token"]!;

    protected async Task<string> AddPersonAsync(string name, string role)
    {
        await AskAsync("POST users", new { name, password = Password, role });
        return await LogOnAsync(name);
    }

    protected NfsShare Mount() => NfsShare.Mount(
        new IPEndPoint(IPAddress.Loopback, Options.NfsPort), Options.NfsPort, "/files", TestContext.CurrentContext.Random.NextUInt(int.MaxValue), replyMax: Patience);

    protected SmbSession OpenSmb(string name) =>
        SmbSession.Open(new IPEndPoint(IPAddress.Loopback, Options.Smb.Port!.Value), name, Password, "files", new() { ReplyMax = Patience });

    private async Task<HttpResponseMessage> SendPatientlyAsync(string operation, object? body, string? token)
    {
        HttpResponseMessage response = null!;
        await UntilAsync(async () => (response = await SendAsync(operation, body, token)).StatusCode != HttpStatusCode.TooManyRequests);
        return response;
    }

    private async Task<bool> HasFirstUserAsync()
    {
        if (_running.IsCompleted) await _running;
        try
        {
            using var response = await SendAsync("GET users");
            return (await response.Content.ReadAsStringAsync()).Contains("\"nas\"");
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
