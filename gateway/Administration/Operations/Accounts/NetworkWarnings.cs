using System.Net;
using Gateway.Cluster.Domain;
using Gateway.Hosting;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>What keeps the clients of a domain from reaching the cluster.</summary>
internal sealed class NetworkWarnings(GatewayParts gateway)
{
    /// <summary>Set at the start of a gateway.</summary>
    public NetworkPresence? Presence { private get; set; }

    /// <inheritdoc cref="NetworkPresence.LocalName"/>
    public string? AnnouncedName => Presence?.LocalName;

    public DomainCheck[] List()
    {
        if (gateway.Users.Domain.Newest is not { Keytab: not null, Record: var domain }) return [];
        if (IPAddress.IsLoopback(gateway.Options.Listen))
            return [DomainCheck.Warning("network", "only this machine is served", NetworkChoice.Advise(gateway.Options))];

        return DomainCheck.OfAnnounced(AnnouncedName, domain) is { } unknown ? [unknown] : [];
    }
}
