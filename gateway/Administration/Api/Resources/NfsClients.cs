using Gateway.Hosting;
using Gateway.Network.Sockets;

namespace Gateway.Administration.Api.Resources;

/// <summary>The hosts that use NFS at this gateway.</summary>
internal static class NfsClients
{
    public static IEnumerable<ClientReport> List(GatewayParts gateway) =>
        from peer in gateway.Server.Protocols?.NfsPeers ?? []
        where peer.Calls > 0
        group peer by peer.Address into host
        let users = host.SelectMany(peer => peer.Admissions).Select(admission => admission.Caller.Uid).Distinct().Order()
        select new ClientReport(
            IdOf(gateway, host.Key.ToPlainText()), "NFS 3", string.Join(", ", users.Select(gateway.Users.Lookup.NameOf)),
            host.Key.ToString(), "",
            gateway.Time.GetUtcNow() - gateway.Time.GetElapsedTime(host.Min(peer => peer.FirstCallTimestamp)), 0,
            host.Sum(peer => peer.Calls));

    public static string IdOf(GatewayParts gateway, string host) => $"{gateway.Options.Name}:{host}";
}
