using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Gateway.Network.Addresses;

namespace Gateway.Cluster.Machines.Twins;

/// <summary>Ethernet broadcasts on the device of the machine's address. Twins have one IP address, so they cannot talk over IP.</summary>
/// <remarks>Any thread may send. One receives.</remarks>
internal sealed class BeaconLink : IDisposable
{
    /// <summary>The first EtherType that IEEE 802 leaves for local use.</summary>
    private const ushort EtherType = 0x88B5;

    private readonly IPAddress _address;
    private readonly Socket _socket;
    private volatile Target? _target;

    private BeaconLink(IPAddress address)
    {
        _address = address;
        _socket = new Socket(AddressFamily.Packet, SocketType.Dgram, (ProtocolType)BinaryPrimitives.ReverseEndianness(EtherType));
    }

    /// <summary>Null if the device has no neighbours, as loopback and tunnels.</summary>
    /// <exception cref="SocketException">The process may not open packet sockets.</exception>
    /// <exception cref="IOException">The host does not list its devices.</exception>
    public static BeaconLink? Open(IPAddress address) => Find(address) is { } target ? new BeaconLink(address) { _target = target } : null;

    /// <summary>A beacon may be lost, also because the device is down.</summary>
    public void Send(Beacon beacon, byte[] key)
    {
        try
        {
            if ((_target ??= Find(_address)) is { } target)
                _socket.SendTo((beacon with { Hardware = target.Hardware }).ToFrame(key), SocketFlags.None, target.Everybody);
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            // The address may be on another device by the next beacon.
            _target = null;
        }
    }

    public ValueTask<int> ReceiveAsync(Memory<byte> frame, CancellationToken cancellation) =>
        _socket.ReceiveAsync(frame, SocketFlags.None, cancellation);

    public void Dispose() => _socket.Dispose();

    private static Target? Find(IPAddress address)
    {
        if (HostAddresses.List().FirstOrDefault(own => own.Address.Equals(address)) is not { } found) return null;
        if (RouteLink.Find(found.Device) is not { HasNeighbours: true } device) return null;

        var destination = NeighbourAnnouncement.Destination(device, EtherType, NeighbourAnnouncement.Everybody);
        var everybody = new SocketAddress(AddressFamily.Packet, destination.Length);
        destination.CopyTo(everybody.Buffer);
        return new Target(everybody, Beacon.NumberOf(device.HardwareAddress));
    }

    private sealed record Target(SocketAddress Everybody, long Hardware);
}
