using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;

namespace Gateway.Kubernetes.Csi;

/// <summary>Calls the API with the driver's token. Any thread.</summary>
/// <remarks>Every failure is an <see cref="OperationException"/>; its code is Unavailable while no gateway answers.</remarks>
internal sealed class DriverClient(Uri server, DriverCredentials credentials, TimeProvider time) : IDisposable
{
    /// <summary>Half of what a gateway accepts from one address.</summary>
    private const int ConnectionsMax = 32;

    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(30);

    private readonly ApiClient _api = new(
        ClusterKey.Connect(credentials.Fingerprint, Adjust), server.GetLeftPart(UriPartial.Authority), () => credentials.Token,
        $"at {server.Authority}", "did not show the key of this cluster");

    public async Task<T> AskAsync<T>(FormattableString operation, object? body, CancellationToken cancellation)
    {
        T answer = default!;
        await CallAsync(async limit => answer = await _api.AskAsync<T>(operation, body, limit), cancellation);
        return answer;
    }

    public Task SendAsync(FormattableString operation, object? body, CancellationToken cancellation) =>
        CallAsync(limit => _api.SendAsync(operation, body, limit), cancellation);

    public void Dispose() => _api.Dispose();

    // A Service leads each new connection to another gateway, so one to a dead machine is best given up soon.
    private static void Adjust(SocketsHttpHandler handler) =>
        (handler.ConnectTimeout, handler.PooledConnectionIdleTimeout, handler.MaxConnectionsPerServer) =
        (TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5), ConnectionsMax);

    private async Task CallAsync(Func<CancellationToken, Task> call, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(CallMax, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            await call(limit.Token);
        }
        catch (Exception error) when (error is StartException or IOException or HttpRequestException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            var cause = error is OperationCanceledException ? "timed out" : error.GetBaseException().Message;
            throw new OperationException(ErrorCode.Unavailable, $"no gateway answers at {server.Authority}: {cause}");
        }
    }
}
