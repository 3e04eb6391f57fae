using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Administration.Api.Transport;

/// <summary>The names and addresses by which browsers reach a gateway, as far as the <see cref="NameConstraints"/> permit them.</summary>
internal sealed class ConsoleNames(IEnumerable<string> names, IEnumerable<IPAddress> addresses)
{
    public const int AddressesMax = 128;

    private readonly string[] _names = [.. names.Select(name => name.ToLowerInvariant()).Where(NameConstraints.Permits).Distinct()];
    private readonly IPAddress[] _addresses = [.. addresses.Where(NameConstraints.Permits).Distinct().Take(AddressesMax)];

    /// <summary>The first name. There must be one.</summary>
    public string Subject => _names[0];

    /// <summary>A certificate may have more. Replacing it would end the exceptions that browsers remember.</summary>
    public bool AreIn(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault() is { } has
        && !_names.Except(has.EnumerateDnsNames()).Any() && !_addresses.Except(has.EnumerateIPAddresses()).Any();

    public X509Extension ToExtension()
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in _names) builder.AddDnsName(name);
        foreach (var address in _addresses) builder.AddIpAddress(address);
        return builder.Build();
    }
}
