using System.Net;

namespace Gateway.Network.Addresses;

/// <summary>The functions of the host's network that service addresses need. Any thread. Tests have their own implementation.</summary>
internal interface IHostNetwork
{
    /// <summary>The privileges that this process lacks to add and announce addresses; null for none.</summary>
    string? Lack { get; }

    /// <summary>The addresses of all devices.</summary>
    /// <exception cref="IOException">The host does not list them.</exception>
    IReadOnlyList<HostAddress> ListAddresses();

    /// <summary>Whether the device is up and has a carrier.</summary>
    /// <exception cref="IOException">There is no such device.</exception>
    bool HasLink(string device);

    /// <inheritdoc cref="CloudSigns.Find"/>
    /// <exception cref="IOException">There is no such device.</exception>
    string? FindCloud(string device);

    /// <summary>Asks whether another host has the address.</summary>
    /// <inheritdoc cref="NeighbourProbe.Ask" path="/returns"/>
    /// <exception cref="IOException">The question was not sent.</exception>
    Task<byte[]?> ProbeAsync(IPAddress address, string device);

    /// <summary>Adds the address for the given time, or renews it for that time.</summary>
    /// <exception cref="IOException">The address was not added.</exception>
    void Put(ServiceAddress address, TimeSpan lifetime);

    /// <summary>Removes the address. Does nothing if it is gone already.</summary>
    /// <exception cref="IOException">The address was not removed.</exception>
    void Remove(ServiceAddress address);

    /// <summary>Announces the address to the neighbours.</summary>
    /// <exception cref="IOException">The announcement was not sent.</exception>
    void Announce(ServiceAddress address);

    /// <summary>Discards closed connections to the address, which would keep this host from resetting those of another owner.</summary>
    /// <exception cref="IOException">Some may be left.</exception>
    void DiscardClosedConnections(IPAddress address);

    /// <summary>Keeps this host from refusing connections to the file protocols at the address, even after this process has died.</summary>
    /// <exception cref="IOException">They would be refused.</exception>
    void SuppressRefusals(IPAddress address);

    /// <summary>Undoes <see cref="SuppressRefusals"/>.</summary>
    /// <exception cref="IOException">It is still in effect.</exception>
    void AllowRefusals(IPAddress address);

    /// <summary>Makes clients notice that these connections to another host are dead.</summary>
    /// <exception cref="IOException">Not all clients were notified.</exception>
    void Tickle(IReadOnlyCollection<ClientConnection> connections);

    /// <summary>The established connections of clients to the address, of all programs.</summary>
    /// <exception cref="IOException">The host does not list its connections.</exception>
    IReadOnlyList<ClientConnection> ConnectionsTo(IPAddress address);
}
