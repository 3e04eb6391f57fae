using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Numerics;

namespace Gateway.Nfs.Exports;

/// <summary>Reads an address or a network as people write it.</summary>
/// <remarks>
/// <see cref="IPAddress.TryParse(string, out IPAddress)"/> follows inet_aton(3), for which 192.168.1 is 192.168.0.1 and 010 is 8. That is
/// never intended in a list of clients.
/// </remarks>
internal static class AddressText
{
    private const string Forms = "use an address such as 10.0.0.7, a network such as 10.0.0.0/24, or * for all clients";

    /// <returns>The prefix is null for a single address.</returns>
    /// <exception cref="ExportException">The text is invalid or ambiguous. The message gives the correct form.</exception>
    public static (IPAddress Address, int? PrefixBits) Read(string text)
    {
        var parts = text.Split('/', 2);
        var mask = parts.Length > 1 ? parts[1] : null;
        if (parts[0].Contains(':', StringComparison.Ordinal)) return ReadVersion6(text, parts[0], mask);
        if (text.StartsWith('@')) throw Wrong(text, $"netgroups are not supported; {Forms}");
        if (parts[0].Any(char.IsLetter)) throw Wrong(text, $"host names are not resolved; {Forms}");
        return ReadVersion4(text, parts[0], mask);
    }

    private static (IPAddress Address, int? PrefixBits) ReadVersion6(string text, string host, string? mask)
    {
        if (host is ['[', .. var inner, ']']) host = inner;
        if (host.StartsWith('[') || !IPAddress.TryParse(host, out var address) || address.AddressFamily != AddressFamily.InterNetworkV6)
            throw Wrong(text, Forms);

        int? bits = mask is null ? null : ReadPrefix(text, mask, 128);

        // Clients with such addresses are known by their IPv4 address.
        return address.IsIPv4MappedToIPv6 && bits is null or >= 96 ? (address.MapToIPv4(), bits - 96) : (address, bits);
    }

    private static (IPAddress Address, int? PrefixBits) ReadVersion4(string text, string host, string? mask)
    {
        var parts = host.Split('.');
        var numbers = parts.TakeWhile(part => part != "*").ToArray();
        if (parts.Length > 4 || parts.Skip(numbers.Length).Any(part => part != "*")) throw Wrong(text, Forms);

        var address = ReadBytes(text, numbers);
        var written = 8 * numbers.Length;
        if (numbers.Length < parts.Length) return mask is null ? (address, written) : throw Wrong(text, $"write {address}/{written}");

        int? bits = mask is null ? null : ReadMask(text, mask);
        if ((bits ?? 32) > written) throw Wrong(text, $"it has fewer than four numbers; for a network, write {address}/{bits ?? written}");
        return bits is null && address.Equals(IPAddress.Any) ? throw Wrong(text, "use * for all clients") : (address, bits);
    }

    /// <summary>Numbers that are missing at the end are zero.</summary>
    private static IPAddress ReadBytes(string text, string[] numbers)
    {
        var bytes = new byte[4];
        for (var at = 0; at < numbers.Length; at++)
        {
            if (!byte.TryParse(numbers[at], NumberStyles.None, CultureInfo.InvariantCulture, out bytes[at])) throw Wrong(text, Forms);
            if (numbers[at] is ['0', _, ..]) throw Wrong(text, "remove the leading zeros, which some programs read as octal");
        }

        return new IPAddress(bytes);
    }

    private static int ReadMask(string text, string mask)
    {
        if (mask.Split('.') is not { Length: 4 } numbers) return ReadPrefix(text, mask, 32);

        var bits = BinaryPrimitives.ReadUInt32BigEndian(ReadBytes(text, numbers).GetAddressBytes());
        var ones = BitOperations.LeadingZeroCount(~bits);
        return ones == BitOperations.PopCount(bits) ? ones : throw Wrong(text, $"{mask} is not a netmask; write a prefix such as /24");
    }

    private static int ReadPrefix(string text, string prefix, int bitsMax) =>
        int.TryParse(prefix, NumberStyles.None, CultureInfo.InvariantCulture, out var bits) && bits <= bitsMax
            ? bits
            : throw Wrong(text, $"after the slash, write a prefix length from 0 to {bitsMax}");

    private static ExportException Wrong(string text, string advice) => new($"'{text}' is not a valid address or network: {advice}");
}
