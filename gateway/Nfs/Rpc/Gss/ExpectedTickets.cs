using System.Collections.Concurrent;
using System.Net;
using Gateway.Identity.Users;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>Reports the clients that were told to use Kerberos and did not come back. Linux gives up without another call.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class ExpectedTickets(GssSessions sessions, RpcReports reports, TimeProvider time)
{
    public const int ClientsMax = 256;

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<IPAddress, (long Since, string Advice)> _clients = new();

    public void Add(IPAddress client, string advice)
    {
        if (_clients.Count < ClientsMax) _clients.TryAdd(client, (time.GetTimestamp(), advice));
    }

    public void NoteArrival(IPAddress client) => _clients.TryRemove(client, out _);

    public void Sweep()
    {
        HashSet<IPAddress>? present = null;
        foreach (var (client, (since, advice)) in _clients)
        {
            if (time.GetElapsedTime(since) < Patience || !_clients.TryRemove(client, out _)) continue;

            // A second mount uses the context of the first.
            present ??= [.. sessions.All.Select(session => session.Address)];
            if (!present.Contains(client)) reports.Advise(client, LogonFailure.NoTicket, advice);
        }
    }
}
