using System.Net;
using System.Net.Sockets;
using Gateway.Network.Sockets;
using Gateway.Replication.Links.Tls;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines;

/// <summary>The name, address and ports that a machine is to have in its cluster.</summary>
internal sealed record MachinePlace(string Name, IPAddress Address, MachinePorts Ports)
{
    /// <summary>Leaves space for a number in the name of its node.</summary>
    private const int NameLengthMax = 56;

    /// <inheritdoc cref="MachineRecord.Location"/>
    public string? Location { get; init; }

    public static PortUse Use { get; } = new("the other machines", "--port");

    /// <summary>The host name without its domain.</summary>
    public static string UsualName => Dns.GetHostName().Split('.')[0];

    /// <exception cref="OperationException">The name or the port is invalid.</exception>
    public static void Require(string name, int port)
    {
        if (!LinkIdentity.IsName(name) || name.Length > NameLengthMax || !char.IsAsciiLetterOrDigit(name[0]))
        {
            throw OperationException.Invalid(
                $"'{PlainText.Of(name)}' is not a valid machine name: use --name with up to {NameLengthMax} letters, digits, "
                + "'.', '_' and '-', beginning with a letter or digit");
        }

        if (port < 1024 || port > IPEndPoint.MaxPort + 1 - MachinePorts.Count)
            throw OperationException.Invalid($"the port must be from 1024 to {IPEndPoint.MaxPort + 1 - MachinePorts.Count}");
    }

    /// <exception cref="OperationException">The location is invalid.</exception>
    public static void RequireLocation(string? location)
    {
        if (location is not null && !StorageNode.IsLocation($"{location}/host"))
            throw OperationException.Invalid("--location is RACK or ZONE/RACK, each of up to 64 letters, digits, '-', '_' and '.'");
    }

    /// <summary>Whether this machine has the address.</summary>
    public static bool IsOwn(IPAddress address)
    {
        if (address.IsAny) return false;
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <param name="nodes">How many nodes the machine has.</param>
    public IReadOnlyList<int> PortsFor(int nodes) =>
        [Ports.Join, Ports.EtcdClient, Ports.EtcdPeer, .. Enumerable.Range(0, nodes).Select(Ports.Node)];

    /// <exception cref="StartException">One of the ports for so many nodes is in use.</exception>
    public void RequireFree(int nodes)
    {
        foreach (var port in PortsFor(nodes)) Use.Try(new IPEndPoint(Address, port), SocketType.Stream);
    }

    /// <exception cref="OperationException">Something is invalid, or the address is not one of this machine.</exception>
    public void RequireValid()
    {
        Require(Name, Ports.First);
        RequireLocation(Location);
        if (!IsOwn(Address) || Address.IsIPv6LinkLocal)
            throw OperationException.Invalid($"{Address} is not an address of this machine that others can use: see ip address");
    }
}
