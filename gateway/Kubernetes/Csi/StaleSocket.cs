using System.Net.Sockets;

namespace Gateway.Kubernetes.Csi;

/// <summary>The file of a Unix socket on which nothing listens any more.</summary>
internal static class StaleSocket
{
    /// <summary>Listens at a path that is free or has a stale socket.</summary>
    /// <exception cref="StartException">The socket cannot be created, or another process serves it.</exception>
    public static async Task<Socket> ReplaceAsync(string path)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await RemoveAsync(path);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            listener.Listen();
            return listener;
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException or ArgumentException)
        {
            listener.Dispose();
            throw new StartException($"cannot listen on {path}: {error.Message}", error);
        }
    }

    public static async Task RemoveAsync(string path)
    {
        // A socket has no length, so a mistyped path deletes no data.
        if (new FileInfo(path) is not { Exists: true, Length: 0 }) return;

        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await probe.ConnectAsync(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
        }
    }
}
