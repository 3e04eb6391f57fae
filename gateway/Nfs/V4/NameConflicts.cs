using System.Net;
using Gateway.Network.Sockets;
using Gateway.Nfs.V4.Sessions;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4;

/// <summary>The hosts whose name another one has. They get NFS4ERR_CLID_INUSE, unless they share its address too. Any thread.</summary>
internal sealed class NameConflicts(ClientTable clients, ClientLeases leases, TimeProvider time)
{
    /// <summary>Further ones are not reported until one of them is over.</summary>
    public const int HostsMax = 32;

    /// <summary>A plain mount goes on with version 3 and never asks again. So the server cannot see every conflict end.</summary>
    public static readonly TimeSpan KeptMax = TimeSpan.FromHours(1);

    private readonly Lock _sync = new();
    private readonly Dictionary<IPAddress, (byte[] Name, long At)> _refused = [];
    private readonly SharedNames _shared = new(time);
    private readonly ReportedClients _logged = new(time, HostsMax);

    /// <summary>Runs an EXCHANGE_ID, and notes its outcome.</summary>
    public async ValueTask<Nfs4Status> WatchAsync(OperationHandler exchange, Compound compound)
    {
        var (input, host) = (compound.Input, compound.Call.PeerAddress);
        var asked = ExchangeId4Args.Read(ref input);
        var (name, verifier) = (asked.Name.ToArray(), asked.Verifier);
        var former = FindHolder(name)?.Identity;
        var status = await exchange(compound);
        if (status == Nfs4Status.ClientIdInUse) Add(host, name);
        if (status != Nfs4Status.Ok) return status;

        bool isShared;
        lock (_sync)
        {
            _refused.Remove(host);
            isShared = former is not null && _shared.NoteRestart(host, former, verifier);
        }

        if (isShared && _logged.TryAdd(host)) Log.NameShared(clients.Logger, host, former!.Text);
        return status;
    }

    /// <summary>A conflict ends when the refused host gets a client id, or when the other one has left or is silent.</summary>
    public List<NameConflict> List()
    {
        KeyValuePair<IPAddress, (byte[] Name, long At)>[] refused;
        List<NameConflict> shared;
        lock (_sync)
        {
            RemoveOld();
            (refused, shared) = ([.. _refused], _shared.List());
        }

        return
        [
            .. shared,
            .. from host in refused
               let holder = FindHolder(host.Value.Name)
               where holder is not null && !shared.Exists(one => one.Refused.Equals(host.Key))
               select new NameConflict(host.Key, holder.Identity.Host, holder.Address),
        ];
    }

    private void Add(IPAddress host, byte[] name)
    {
        lock (_sync)
        {
            RemoveOld();
            if (_refused.Count < HostsMax || _refused.ContainsKey(host)) _refused[host] = (name, time.GetTimestamp());
        }

        if (FindHolder(name) is { } holder && _logged.TryAdd(host)) Log.NameInUse(clients.Logger, host, holder.Identity.Text);
    }

    private void RemoveOld()
    {
        foreach (var (host, refusal) in _refused)
        {
            if (time.GetElapsedTime(refusal.At) >= KeptMax) _refused.Remove(host);
        }
    }

    private Client? FindHolder(byte[] name)
    {
        lock (clients.Sync)
        {
            return clients.Living.FirstOrDefault(
                client => client.Created is not null && client.Identity.Name.AsSpan().SequenceEqual(name) && !leases.IsSilent(client));
        }
    }
}

/// <param name="Host">The name that both use. Safe for logs.</param>
/// <param name="Holder">The address of the one that has it; null if that is unknown.</param>
internal sealed record NameConflict(IPAddress Refused, string Host, IPAddress? Holder)
{
    /// <summary>Both have this address. Neither is refused, and they displace each other.</summary>
    public bool IsShared { get; init; }
}
