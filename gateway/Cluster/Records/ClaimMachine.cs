using System.Net;

namespace Gateway.Cluster.Records;

/// <summary>A machine that may mount all claims, as root.</summary>
/// <param name="Name">The name of its Node in Kubernetes.</param>
/// <param name="HostName">The name under which it takes NLM locks.</param>
/// <param name="Addresses">Its IP addresses. Empty while it is being removed: it is no longer admitted, but may still have locks.</param>
internal sealed record ClaimMachine(string Name, string HostName, IReadOnlyList<string> Addresses)
{
    public const int AddressesMax = 32;
    public const int NameLengthMax = 253;

    /// <summary>Null if it is valid.</summary>
    public string? Problem()
    {
        if (!IsName(Name) || !IsName(HostName))
            return $"the name and the host name of a machine must have 1 to {NameLengthMax} letters, digits, '.', '_' and '-'";
        if (Addresses is not { Count: <= AddressesMax }) return $"a machine can have at most {AddressesMax} addresses";
        return Addresses.Where(one => !IsAddress(one)).Select(one => $"'{one}' is not the IP address of a machine").FirstOrDefault();
    }

    private static bool IsName(string? name) =>
        name is { Length: > 0 and <= NameLengthMax } && name.All(one => char.IsAsciiLetterOrDigit(one) || one is '.' or '_' or '-');

    // The parser would take 10.1 for 10.0.0.1.
    private static bool IsAddress(string? text) =>
        IPAddress.TryParse(text, out var address) && (text.Contains(':') || address.ToString() == text)
        && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
}
