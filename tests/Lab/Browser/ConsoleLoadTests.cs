using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Gateway.SmbClient;

namespace Gateway.Lab.Browser;

/// <summary>What pages cost, and that rude visitors harm nobody else.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleLoadTests : ConsoleFixture
{
    private long _withoutPages;

    [OneTimeSetUp]
    public void MeasureWithoutPages() => _withoutPages = Gateway.OwnBytes;

    [Test]
    public async Task Ten_pages_cost_little_memory()
    {
        var pages = new List<ConsolePage>();
        while (pages.Count < 9) pages.Add(await OpenAsync(Admin.User));

        // Each page has a listener that stays. Repeated calls of WaitForResponseAsync time out on a busy machine.
        var polls = new int[pages.Count + 1];
        foreach (var (at, page) in pages.Append(Console).Index())
            page.Page.Response += (_, response) => polls[at] += response.Ok && response.Url.Contains("/load?") ? 1 : 0;

        var most = 0L;
        for (var wanted = 1; wanted <= 40; wanted++)
        {
            Assert.That(await Poll.UntilAsync(() => polls.Min() >= wanted, Soon), $"answers by page: {string.Join(' ', polls)}");
            most = Math.Max(most, Gateway.OwnBytes);
        }

        foreach (var page in pages) await page.DisposeAsync();
        await TestContext.Out.WriteLineAsync($"measured: {_withoutPages >> 20} MiB without pages, {most >> 20} MiB with ten");
        Assert.That(most - _withoutPages, Is.LessThanOrEqualTo(30 << 20));
    }

    [Test, DependsOnTest(nameof(Ten_pages_cost_little_memory), AllowFailure = true)]
    public async Task Stalled_transfers_and_a_flood_of_logons_harm_nobody_else()
    {
        await Nasgate.ShellAsync("head -c 30M /dev/zero | nasgate file put /large");
        var token = await Nasgate.ShellAsync("nasgate token create rude --role administrator");
        using var bystander = Bystander.Over(Admin.Open());
        await using var deaf = await BeginAsync($"GET /api/v1/volumes/files/content?path=/large HTTP/1.1\r\nHost: nas\r\nAuthorization: Bearer {token}\r\n\r\n");
        await using var slow = await BeginAsync("GET /api/v1/hea");
        await using var half = await BeginAsync(
            $"PUT /api/v1/volumes/files/content?path=/half HTTP/1.1\r\nHost: nas\r\nAuthorization: Bearer {token}\r\nContent-Length: 2000000\r\n\r\n{new string('x', 1_000_000)}");

        using var stop = new CancellationTokenSource();
        var began = TimeProvider.System.GetTimestamp();
        var flood = Task.WhenAll(Enumerable.Range(0, 48).Select(_ => FloodAsync(stop.Token)));
        await using (var page = await OpenAsync(Admin.User)) await page.GoAsync("Clients");
        await Console.GoAsync("Files");
        await SeeAsync("Current files", ".nasgate-upload-");
        Assert.That(await bystander.GoesOnAsync(Soon), bystander.Error);
        await stop.CancelAsync();
        await TestContext.Out.WriteLineAsync($"measured: {(await flood).Sum() / TimeProvider.System.GetElapsedTime(began).TotalSeconds:0} log-ons a second");
        Assert.That(Gateway.OwnBytes, Is.LessThan(600 << 20));

        half.Close();
        await SeeNoAsync("Current files", ".nasgate-upload-");
        using var smb = Admin.Open();
        Assert.That(smb.Exists("half"), Is.False);
    }

    [Test, DependsOnTest(nameof(Ten_pages_cost_little_memory), AllowFailure = true)]
    public async Task The_dashboard_names_only_metrics_and_labels_that_exist()
    {
        using var nfs = Network.Mount(1);
        using var smb = Admin.Open();
        using var client = Client();
        var metrics = await client.GetStringAsync($"http://{LabNetwork.HostAddress}:9464/metrics");
        var dashboard = System.Text.Json.Nodes.JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(LabRun.Repository, "container/dashboard.json")))!;
        var queries = dashboard["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()).Select(target => (string)target!["expr"]!).ToList();

        Assert.That(queries, Is.Not.Empty.And.All.Contain("nasgate_"));
        var missing =
            from query in queries
            from name in Regex.Matches(query, @"nasgate_\w+")
            from label in Regex.Match(query, @"by \(([^)]*)\)").Groups[1].Value.Split(", ")
            where !Regex.IsMatch(metrics, $@"^{name}\b.*{(label.Length == 0 ? "" : $@"\b{label}=")}", RegexOptions.Multiline)
            select $"{name} {label}";
        Assert.That(missing, Is.Empty);
    }

    private static SslClientAuthenticationOptions Trusting() =>
        new() { TargetHost = "nas", RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.Issuer.StartsWith("CN=Nasgate") == true };

    /// <summary>From another address than the browser's.</summary>
    private NetworkStream Connect(int port) => Network.Enter(() =>
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.9"), 0));
        socket.Connect(IPAddress.Parse(LabNetwork.HostAddress), port);
        return new NetworkStream(socket, ownsSocket: true);
    });

    private HttpClient Client() =>
        new(new SocketsHttpHandler { UseProxy = false, SslOptions = Trusting(), ConnectCallback = (to, _) => new(Connect(to.DnsEndPoint.Port)) });

    private async Task<SslStream> BeginAsync(string request)
    {
        var stream = new SslStream(Connect(8443));
        await stream.AuthenticateAsClientAsync(Trusting());
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request));
        return stream;
    }

    private async Task<int> FloodAsync(CancellationToken stop)
    {
        using var client = Client();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var count = 0;
        for (; !stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); count++)
        {
            using var answer = await client.PostAsJsonAsync($"{Address}/api/v1/session", new { name = "admin", password = "guess" }, CancellationToken.None);
            Assert.That(answer.StatusCode, Is.AnyOf(HttpStatusCode.Unauthorized, HttpStatusCode.TooManyRequests));
        }

        return count;
    }
}
