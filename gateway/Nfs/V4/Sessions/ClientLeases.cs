using Gateway.FileSystem.Opens.Leased;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.V4.Sessions;

/// <summary>
/// Decides when silent clients lose their state. Time counts only while they could have renewed their leases. Any thread.
/// </summary>
internal sealed class ClientLeases(ClientTable clients, SessionVolumes volumes, TimeProvider time, ILogger logger) : ILeaseKeeper
{
    /// <summary>After this time a client loses all its state, also if nobody needs it.</summary>
    public static readonly TimeSpan AbsenceMax = TimeSpan.FromDays(1);

    public required Func<TimeSpan> SilenceMax { private get; init; }

    public bool IsSilent(ulong client) => IsSilent(clients.Find(client));

    /// <param name="client">Null for one that is not known here.</param>
    public bool IsSilent(Client? client) => SilenceOf(client) > SilenceMax();

    public bool IsAbandoned(ulong client) => SilenceOf(clients.Find(client)) > AbsenceMax;

    public async ValueTask<bool> TryEndAsync(ulong client)
    {
        Client? found;
        bool wasLiving;
        lock (clients.Sync)
        {
            if (!IsSilent(found = clients.Find(client))) return false;
            wasLiving = found is { IsEnded: false };
            if (found is not null) clients.End(found);
        }

        if (wasLiving) Log.LeaseEnded(logger, found!.Identity.Text, (long)SilenceOf(found).TotalSeconds);
        return found is null || await clients.EraseAsync(found);
    }

    public void Notify(LeasedState wait)
    {
        Session? session;
        lock (clients.Sync)
            session = clients.Find(wait.Client) is { IsEnded: false } client ? client.Sessions.FindLast(one => one.Back.IsUp) : null;
        session?.Back.Notify(session.Id, wait);
    }

    /// <summary>A client has got a back channel. It may have missed the release of a lock that it waits for.</summary>
    public void NotifyAll(Client client)
    {
        foreach (var table in volumes.All.Select(volume => volume.Tree.Opens.Leased.Table).Where(table => table.HasStateOf(client.Id)))
            table.List(null, state => state.Kind == StateKind.Wait && state.Client == client.Id).ForEach(Notify);
    }

    /// <summary>True if it was not confirmed within a lease (RFC 8881 §18.35.4).</summary>
    public bool IsLapsed(Client client) => client.Created is null && time.GetElapsedTime(client.HeardAt) > Nfs4Options.Lease;

    /// <summary>Ends the clients that have gone. One without state loses nothing, but only makes room if that is scarce.</summary>
    public async Task SweepAsync()
    {
        var all = clients.List();
        var crowded = all.GroupBy(client => client.Address?.ToString() ?? "").Where(own => own.Sum(WeightOf) > ClientTable.OfAddressMax / 2)
            .Select(own => own.Key).ToHashSet();
        var isCrowded = all.Sum(WeightOf) > Math.Min(ClientTable.ClientsMax, ClientTable.SessionsMax) / 2;
        foreach (var client in all)
        {
            var isInWay = isCrowded || crowded.Contains(client.Address?.ToString() ?? "");
            lock (clients.Sync)
            {
                var isOver = IsLapsed(client) || SilenceOf(client) > AbsenceMax
                    || (client.IsEnded || isInWay && IsSilent(client)) && !clients.HasState(client);
                if (!isOver) continue;
                clients.End(client);
            }

            if (client.Created is not null) await clients.ReleaseAsync(client);
        }
    }

    // Sessions may run out before clients do.
    private static int WeightOf(Client client) => Math.Max(client.Sessions.Count, 1);

    private TimeSpan SilenceOf(Client? client) =>
        client is null ? volumes.ServedFor
        : client.IsWaiting ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Min(volumes.ServedFor.Ticks, time.GetElapsedTime(client.HeardAt).Ticks));
}
