using System.Net;

namespace Gateway.Network.Sockets;

/// <summary>The clients that were logged within the last hour. A device that keeps trying must not fill the log.</summary>
/// <remarks>Threading: any.</remarks>
internal sealed class ReportedClients(TimeProvider time, int clientsMax = ReportedClients.ClientsMax)
{
    public const int ClientsMax = 256;

    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private readonly Lock _sync = new();
    private readonly HashSet<IPAddress> _clients = [];
    private long _since = time.GetTimestamp();

    /// <summary>True if the client should be logged now.</summary>
    public bool TryAdd(IPAddress client)
    {
        lock (_sync)
        {
            if (time.GetElapsedTime(_since) >= Period)
            {
                _clients.Clear();
                _since = time.GetTimestamp();
            }

            return _clients.Count < clientsMax && _clients.Add(client);
        }
    }
}
