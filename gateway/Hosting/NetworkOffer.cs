using System.Net;
using Gateway.Hosting.Serving;
using Gateway.Network.Addresses;
using Gateway.Network.Discovery;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Hosting;

/// <summary>Decides what a gateway announces: only what clients get at the address of the name.</summary>
internal static class NetworkOffer
{
    /// <summary>The volume whose owner announces the cluster; null while there is none. All gateways choose the same.</summary>
    public static string? FindLeadingVolume(GatewayParts gateway) =>
        gateway.Addresses.Plan.Record.Leader ?? gateway.Volumes.Lifecycles.Select(known => known.Volume)
            .OrderBy(volume => volume != GatewayOptions.FirstVolume).ThenBy(volume => volume, StringComparer.Ordinal).FirstOrDefault();

    /// <summary>Null while the ports of the clients are closed.</summary>
    /// <param name="leader">The leading volume, which this gateway owns.</param>
    public static Offer? Of(GatewayParts gateway, Guid id, string name, string leader)
    {
        var (server, options) = (gateway.Server, gateway.Options);
        if (server.Protocols is not { } protocols) return null;

        var volumes = server.Volumes.Where(volume => !server.IsStopped(volume)).Order(StringComparer.Ordinal).ToList();
        var shares = protocols.SmbAddress is null ? [] : volumes.SelectMany(one => SmbPresence.OptionsOf(options.Smb.Shares, one)).ToList();
        return new Offer(id, name, options.Listen)
        {
            ServiceAddresses = [.. gateway.Addresses.Held.Where(held => held.Volumes.Contains(leader)).Select(held => held.Address)],
            Domain = gateway.Users.Lookup.Member?.ShortName,
            SmbPort = shares.Count > 0 ? protocols.SmbAddress?.Port : null,
            BackupShares = [.. shares.Where(IsOfferedForBackups).Select(share => share.Name)],
            NfsPort = options.NfsPort,
            Exports = [.. volumes.SelectMany(server.NetworkPathsOf)],
        };
    }

    /// <summary>Whether the share is announced to Time Machine. Everyone on the network can then read its name.</summary>
    /// <remarks>Nearly every share allows backups, so its name or a folder for each user must say that it is meant for them.</remarks>
    public static bool IsOfferedForBackups(ShareOptions share) =>
        share is { TimeMachine: true, MacOS: true, Streams: true, ReadOnly: false } && !share.Name.EndsWith('$')
        && string.Concat(share.Name.Where(char.IsLetter)).ToUpperInvariant() is var letters
        && (letters.Contains("BACKUP", StringComparison.Ordinal) || letters.Contains("TIMEMACHINE", StringComparison.Ordinal)
            || (share.PerUser && !share.IsNamed(Share.HomesName)));

    /// <summary>The addresses at which clients may reach this gateway, now or after a failover.</summary>
    public static IEnumerable<IPAddress> ListAddresses(GatewayParts gateway, IEnumerable<HostAddress> machine)
    {
        var plan = gateway.Addresses.Plan;
        var own = machine.Where(address => address is { IsService: false, IsTemporary: false }).Select(address => address.Address)
            .Where(address => Link.IsListenedOn(address, gateway.Options.Listen));
        return [.. plan.Record.Addresses.Select(address => address.Ip), .. plan.Given.Select(address => address.Address), .. own];
    }
}
