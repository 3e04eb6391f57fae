using System.Net.Sockets;
using System.Text;

namespace Gateway.Tests.Cli.Processes;

/// <summary>The datagram socket of systemd, for the next process that starts. It sets a variable, so its tests must run alone.</summary>
internal sealed class SystemdSocket : IDisposable
{
    public const string Variable = "NOTIFY_SOCKET";

    private static readonly TimeSpan ReceiveMax = TimeSpan.FromSeconds(60);

    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

    public SystemdSocket(string directory)
    {
        var path = Path.Combine(directory, "notify");
        _socket.Bind(new UnixDomainSocketEndPoint(path));
        Environment.SetEnvironmentVariable(Variable, path);
    }

    public bool IsEmpty => _socket.Available == 0;

    public async Task<string> ReceiveAsync()
    {
        using var limit = new CancellationTokenSource(ReceiveMax);
        var message = new byte[4096];
        return Encoding.UTF8.GetString(message, 0, await _socket.ReceiveAsync(message, limit.Token));
    }

    /// <summary>Skips status messages.</summary>
    public async Task<string> ReceiveReadyAsync()
    {
        while (true)
        {
            var message = await ReceiveAsync();
            if (!message.StartsWith("STATUS=", StringComparison.Ordinal)) return message;
        }
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, null);
        _socket.Dispose();
    }
}
