using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>Calls the <see cref="JoinEndpoint"/> of another machine.</summary>
/// <remarks>Every failure is an <see cref="OperationException"/> with one line for the administrator.</remarks>
internal sealed class JoinClient : IDisposable
{
    private const int ReplyBytesMax = 4 << 20;

    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(60);

    private readonly IPEndPoint _server;
    private readonly HttpClient _http;

    /// <param name="source">The address of this machine from which it connects.</param>
    /// <param name="authority">Nothing is sent to a server that is not a gateway machine of this authority.</param>
    public JoinClient(IPEndPoint server, IPAddress source, X509Certificate2 authority)
        : this(server, source, shown => Issuers.HasIssued(authority, shown) && MachineCertificate.IsOfGateway(shown))
    {
    }

    // The time is not checked here. The cluster compares the clocks, and can say which is wrong by how much.
    private JoinClient(IPEndPoint server, IPAddress source, Func<X509Certificate2, bool> trusts)
    {
        _server = server;
        _http = new HttpClient(JoinTransport.CreateHandler(server, source, trusts))
        {
            BaseAddress = new Uri($"https://{server}"),
            Timeout = ReplyMax,
            MaxResponseContentBufferSize = ReplyBytesMax,
        };
    }

    /// <summary>Gets the certificate of the token's authority. It trusts the hash, not the server, and sends nothing.</summary>
    public static async Task<X509Certificate2> FetchAuthorityAsync(
        IPEndPoint server, IPAddress source, JoinToken token, CancellationToken cancellation)
    {
        using var client = new JoinClient(server, source, _ => true);
        using var response = await client.SendAsync(JoinEndpoint.AuthorityPath, null, cancellation);
        try
        {
            var authority = X509Certificate2.CreateFromPem(await response.Content.ReadAsStringAsync(cancellation));
            if (token.Names(authority)) return authority;

            authority.Dispose();
            throw new OperationException(
                ErrorCode.Unauthenticated,
                $"{server.Address} does not belong to the cluster of this token: check the address, or run nasgate invite there");
        }
        catch (Exception error) when (error is CryptographicException or InvalidOperationException)
        {
            throw JoinTransport.NotNasgate(server);
        }
    }

    public Task<JoinCheck> CheckAsync(JoinRequest request, CancellationToken cancellation) =>
        AskAsync(JoinEndpoint.CheckPath, BodyOf(request), JoinJson.Default.JoinCheck, cancellation);

    public Task<JoinGrant> JoinAsync(JoinRequest request, CancellationToken cancellation) =>
        AskAsync(JoinEndpoint.JoinPath, BodyOf(request), JoinJson.Default.JoinGrant, cancellation);

    public async Task<MoveGrant> MoveAsync(MoveRequest request, CancellationToken cancellation)
    {
        using var body = JsonContent.Create(request, JoinJson.Default.MoveRequest);
        return await AskAsync(JoinEndpoint.MovePath, body, JoinJson.Default.MoveGrant, cancellation);
    }

    /// <param name="key">A <see cref="MachineRecord.Key"/>.</param>
    public Task<bool> IsRevokedAsync(string key, CancellationToken cancellation) =>
        AskAsync(JoinEndpoint.RevokedPath + key, null, JoinJson.Default.Boolean, cancellation);

    public void Dispose() => _http.Dispose();

    private static JsonContent BodyOf(JoinRequest request) => JsonContent.Create(request, JoinJson.Default.JoinRequest);

    private async Task<T> AskAsync<T>(string path, HttpContent? body, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        using var response = await SendAsync(path, body, cancellation);
        try
        {
            if (response.IsSuccessStatusCode)
                return await response.Content.ReadFromJsonAsync(type, cancellation) ?? throw new JsonException();

            var refusal = await response.Content.ReadFromJsonAsync(JoinJson.Default.JoinRefusal, cancellation) ?? throw new JsonException();
            throw new OperationException(refusal.Code, PlainText.Of(refusal.Detail));
        }
        catch (JsonException)
        {
            throw new OperationException(ErrorCode.Unavailable, $"the reply of {_server} cannot be read: its log may say why");
        }
    }

    private async Task<HttpResponseMessage> SendAsync(string path, HttpContent? body, CancellationToken cancellation)
    {
        using var message = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path) { Content = body };
        try
        {
            return await _http.SendAsync(message, cancellation);
        }
        catch (HttpRequestException error)
        {
            throw JoinTransport.Explain(_server, error);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw JoinTransport.Unreachable(_server, "no response");
        }
    }
}
