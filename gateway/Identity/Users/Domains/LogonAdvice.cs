using System.Collections.Concurrent;
using System.Net;
using Gateway.Network.Sockets;

namespace Gateway.Identity.Users.Domains;

/// <summary>Tells the administrator what to do about a refused client. Any thread.</summary>
internal sealed class LogonAdvice(TimeProvider time)
{
    /// <summary>For each cause in an hour. Anybody can cause these events, and they must not displace the others.</summary>
    public const int ClientsMax = 8;

    private readonly ConcurrentDictionary<LogonFailure, ReportedClients> _reported = new();

    /// <summary>Handlers must not block or throw.</summary>
    public event Action<string>? Given;

    /// <param name="text">Names from the network must have passed <see cref="UserName.ForLog"/>.</param>
    public void Give(IPAddress client, LogonFailure cause, string text)
    {
        if (_reported.GetOrAdd(cause, _ => new ReportedClients(time, ClientsMax)).TryAdd(client))
            Given?.Invoke($"{client.ToPlainText()} was refused: {text}");
    }
}
