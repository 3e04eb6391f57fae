using System.Net;
using Gateway.Network.Addresses;

namespace Gateway.Tests.Network.Addresses;

/// <summary>A network in memory. It records the calls, and removes addresses when their lifetime is over.</summary>
internal sealed class MemoryNetwork(TimeProvider time) : IHostNetwork
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ServiceAddress, (long Since, TimeSpan Lifetime)> _addresses = [];
    private readonly List<ClientConnection> _tickled = [];
    private readonly HashSet<IPAddress> _suppressing = [];
    private ClientConnection[] _connections = [];
    private int _puts;
    private int _announcements;

    /// <summary>The error with which the kernel refuses every change; null for none.</summary>
    public string? Refusal { get; set; }

    /// <summary>False for a kernel that can neither discard closed connections nor filter packets.</summary>
    public bool CanDiscard { get; set; } = true;

    public bool IsUnplugged { get; set; }

    public string? Lack { get; set; }

    public IReadOnlyList<HostAddress> Own { get; set; } = [];

    public int Puts => Volatile.Read(ref _puts);

    public int Announcements => Volatile.Read(ref _announcements);

    public ClientConnection[] Connections
    {
        set => Volatile.Write(ref _connections, value);
    }

    public IReadOnlyList<ClientConnection> Tickled
    {
        get
        {
            lock (_gate) return [.. _tickled];
        }
    }

    public IReadOnlyList<HostAddress> ListAddresses() => Own;

    public bool HasLink(string device) => !IsUnplugged;

    public string? FindCloud(string device) => null;

    public Task<byte[]?> ProbeAsync(IPAddress address, string device) => Task.FromResult<byte[]?>(null);

    public bool Has(ServiceAddress address)
    {
        lock (_gate) return _addresses.TryGetValue(address, out var put) && time.GetElapsedTime(put.Since) < put.Lifetime;
    }

    /// <summary>Removes an address, as the kernel does by itself.</summary>
    public void Lose(ServiceAddress address)
    {
        lock (_gate) _addresses.Remove(address);
    }

    public void Put(ServiceAddress address, TimeSpan lifetime)
    {
        if (Refusal is not null) throw new IOException(Refusal);
        lock (_gate) _addresses[address] = (time.GetTimestamp(), lifetime);
        Interlocked.Increment(ref _puts);
    }

    public void Remove(ServiceAddress address) => Lose(address);

    public void Announce(ServiceAddress address)
    {
        if (Has(address)) Interlocked.Increment(ref _announcements);
    }

    public void DiscardClosedConnections(IPAddress address)
    {
        if (!CanDiscard) throw new IOException("Operation not supported");
    }

    public void SuppressRefusals(IPAddress address)
    {
        if (!CanDiscard) throw new IOException("Protocol not supported");
        lock (_gate) _suppressing.Add(address);
    }

    public void AllowRefusals(IPAddress address)
    {
        lock (_gate) _suppressing.Remove(address);
    }

    public bool SuppressesRefusals(IPAddress address)
    {
        lock (_gate) return _suppressing.Contains(address);
    }

    public void Tickle(IReadOnlyCollection<ClientConnection> connections)
    {
        lock (_gate) _tickled.AddRange(connections);
    }

    public IReadOnlyList<ClientConnection> ConnectionsTo(IPAddress address) =>
        [.. Volatile.Read(ref _connections).Where(connection => connection.Service.Address.Equals(address))];
}
