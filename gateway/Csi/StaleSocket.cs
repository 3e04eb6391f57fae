using System.Net.Sockets;

namespace Gateway.Csi;

/// <summary>The file of a Unix socket on which nothing listens any more.</summary>
internal static class StaleSocket
{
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
