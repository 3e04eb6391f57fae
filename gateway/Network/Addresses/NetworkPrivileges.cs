using System.Globalization;

namespace Gateway.Network.Addresses;

/// <summary>Finds out whether this process may add and announce addresses, without changing any.</summary>
internal static class NetworkPrivileges
{
    private const string Effective = "CapEff:";

    // capabilities(7).
    private static readonly (int Bit, string Name)[] Needed = [(12, "CAP_NET_ADMIN"), (13, "CAP_NET_RAW")];

    /// <summary>What the process lacks, to complete "the gateway lacks …"; null for nothing.</summary>
    public static string? FindLack()
    {
        if (FindLack(File.ReadLines("/proc/self/status")) is { } capabilities) return capabilities;
        try
        {
            RawSocket.Open(RawSocket.Packet, RawSocket.Datagram, 0).Dispose();
            return null;
        }
        catch (NetworkRefusedException)
        {
            return "packet sockets (AF_PACKET in RestrictAddressFamilies of its unit)";
        }
    }

    /// <param name="status">The lines of proc_pid_status(5).</param>
    internal static string? FindLack(IEnumerable<string> status)
    {
        var line = status.First(one => one.StartsWith(Effective, StringComparison.Ordinal));
        var held = ulong.Parse(line.AsSpan(Effective.Length), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var missing = Needed.Where(one => (held >> one.Bit & 1) == 0).Select(one => one.Name).ToList();
        return missing.Count == 0 ? null : string.Join(" and ", missing);
    }
}
