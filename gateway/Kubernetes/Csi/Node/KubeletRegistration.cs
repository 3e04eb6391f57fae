using System.Net.Sockets;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi.Node;

/// <summary>A socket in the kubelet's registry of plugins. The kubelet calls it when it appears, and again after its own restart.</summary>
internal sealed partial class KubeletRegistration : IAsyncDisposable
{
    private static readonly TimeSpan ConnectionMax = TimeSpan.FromMinutes(3);

    private readonly Socket _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<Exception> _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PluginInfo _info;
    private readonly ILogger _logger;
    private readonly Task _serving;

    private KubeletRegistration(Socket listener, CsiOptions driver, ILogger logger)
    {
        _info = new PluginInfo { Type = "CSIPlugin", Name = driver.DriverName, Endpoint = driver.Socket, SupportedVersions = { "1.0.0" } };
        (_listener, _logger) = (listener, logger);
        _serving = ServeAsync();
    }

    /// <summary>Completes if the kubelet refuses the plugin. Only a new socket makes it try again.</summary>
    public Task<Exception> Refused => _refused.Task;

    /// <param name="driver">Its socket must have the same path on the machine.</param>
    /// <exception cref="StartException">The socket cannot be created, or another process serves it.</exception>
    public static async Task<KubeletRegistration> ListenAsync(string socket, CsiOptions driver, ILogger logger) =>
        new(await StaleSocket.ReplaceAsync(socket), driver, logger);

    [LoggerMessage(7520, LogLevel.Critical, "The kubelet has refused the plugin: {Reason}")]
    public static partial void LogRefused(ILogger logger, string reason);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving;
        _listener.Dispose();
        _stopping.Dispose();
    }

    [LoggerMessage(7521, LogLevel.Information, "The kubelet has registered the plugin.")]
    private static partial void LogRegistered(ILogger logger);

    [LoggerMessage(7522, LogLevel.Debug, "A connection of the kubelet has ended: {Cause}")]
    private static partial void LogEnded(ILogger logger, string cause);

    private async Task ServeAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await using var connection = new NetworkStream(await _listener.AcceptAsync(_stopping.Token), ownsSocket: true);
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
                limit.CancelAfter(ConnectionMax);
                await BareGrpc.ServeAsync(connection, Answer, limit.Token);
            }
            catch (Exception error) when (error is IOException or OperationCanceledException)
            {
                LogEnded(_logger, error.Message);
            }
        }
    }

    // The request of GetInfo is empty. That of NotifyRegistrationStatus has either a success or an error.
    private byte[] Answer(byte[] request)
    {
        if (request.Length == 0) return _info.ToByteArray();

        var status = RegistrationStatus.Parser.ParseFrom(request);
        if (status.PluginRegistered) LogRegistered(_logger);
        else _refused.TrySetResult(new IOException(status.Error));
        return [];
    }
}
