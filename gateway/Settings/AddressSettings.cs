using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Gateway.Network.Addresses;
using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>The settings that determine how clients find the gateway that serves a volume.</summary>
internal sealed partial class AddressSettings
{
    private const int AddressesMax = 64;
    private const string Form = "VOLUME[+VOLUME…]=IP/PREFIX@DEVICE,… with distinct addresses";

    private readonly Setting<IReadOnlyList<ServiceAddress>> _addresses = new(
        "address VOLUME[+VOLUME…]=IP/PREFIX@DEVICE,…", "service addresses, which move with their volumes between gateways", Form,
        [], TryParse);

    private readonly Setting<string?> _onAcquire = new(
        "on-acquire PROGRAM", "program to run when the gateway acquires a volume", "an executable file", null, TryParseProgram);

    private readonly Setting<string?> _onRelease = new(
        "on-release PROGRAM", "program to run when the gateway releases a volume", "an executable file", null, TryParseProgram);

    private readonly Setting<int?> _readyPort = new(
        "ready-port PORT", "port of /ready, /ready/VOLUME and /live for load balancers, on the address of --listen",
        "a port from 1 to 65535", null, SettingParsers.OptionalPort);

    public IEnumerable<Option> Options => [_addresses.Option, _onAcquire.Option, _onRelease.Option, _readyPort.Option];

    /// <param name="listen">The address that the gateway listens on.</param>
    /// <exception cref="SettingException">The settings contradict each other.</exception>
    public ServiceAddressOptions Read(ParseResult parse, SettingSources sources, IPAddress listen)
    {
        var options = new ServiceAddressOptions
        {
            Addresses = _addresses.Read(parse, sources),
            OnAcquire = _onAcquire.Read(parse, sources),
            OnRelease = _onRelease.Read(parse, sources),
            ReadyPort = _readyPort.Read(parse, sources),
        };

        // :: covers both address families. Only a socket that listens on all addresses accepts clients on one that is added later.
        foreach (var address in options.Addresses)
        {
            var isReached = listen.Equals(IPAddress.IPv6Any) || listen.Equals(IPAddress.Any) && !address.IsIPv6;
            if (!isReached)
            {
                throw new SettingException(
                    $"--address {address.Address} needs --listen {(address.IsIPv6 ? "::" : "0.0.0.0 or ::")}");
            }
        }

        return options;
    }

    internal static bool TryParse(string text, out IReadOnlyList<ServiceAddress> addresses)
    {
        var list = new List<ServiceAddress>();
        addresses = list;
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (OneAddress().Match(part) is not { Success: true } match
                || !SettingParsers.Address(match.Groups["address"].Value, out var address)
                || !IsGlobal(address)
                || !byte.TryParse(match.Groups["prefix"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var prefix)
                || prefix == 0 || prefix > (address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32)
                || list.Exists(other => other.Address.Equals(address)))
            {
                return false;
            }

            string[] volumes = [.. match.Groups["volume"].Captures.Select(volume => volume.Value)];
            if (volumes.Distinct().Count() != volumes.Length) return false;
            list.Add(new ServiceAddress(volumes, address, prefix, match.Groups["device"].Value));
        }

        return list.Count is >= 1 and <= AddressesMax;
    }

    internal static bool IsGlobal(IPAddress address) =>
        !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal && !address.IsIPv6Multicast && !address.IsIPv4MappedToIPv6
        && !address.IsAny
        && !(address.AddressFamily == AddressFamily.InterNetwork && address.GetAddressBytes()[0] >= 224);

    private static bool TryParseProgram(string text, out string? program)
    {
        const UnixFileMode Execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        program = text.Length == 0 ? null : Path.GetFullPath(text);
        return File.Exists(program) && (File.GetUnixFileMode(program) & Execute) != 0;
    }

    [GeneratedRegex(
        @"^(?<volume>[A-Za-z0-9][A-Za-z0-9._-]{0,62})(\+(?<volume>[A-Za-z0-9][A-Za-z0-9._-]{0,62}))*"
        + @"=(?<address>[0-9A-Fa-f:.]+)/(?<prefix>[0-9]{1,3})@(?<device>[A-Za-z0-9._-]{1,15})\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex OneAddress();
}
