using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>Finds where this host can put each recorded address.</summary>
internal sealed class AddressLocator(IHostNetwork network, ILogger logger)
{
    /// <param name="listen">The address that the gateway listens on.</param>
    /// <param name="plan">The plan so far.</param>
    public ImmutableDictionary<IPAddress, AddressSite> Locate(ServiceAddressRecord record, IPAddress listen, AddressPlan plan)
    {
        if (record.Addresses.IsEmpty) return [];
        try
        {
            var facts = new HostFacts(listen, network.ListAddresses(), network.Lack);
            return record.Addresses.ToImmutableDictionary(
                address => address.Ip,
                address => plan.Given.Any(given => given.Address.Equals(address.Ip))
                    ? AddressSite.Refused($"{address.Ip} is also set by --address", "remove it there, and restart the gateway")
                    : CheckLink(facts.Locate(address)));
        }
        catch (IOException error)
        {
            // A host that is short of memory or descriptors keeps the addresses that it has.
            return record.Addresses.ToImmutableDictionary(
                address => address.Ip, address => plan.Sites.GetValueOrDefault(address.Ip) ?? AddressSite.Refused(error.Message));
        }
    }

    public void LogNewProblems(ImmutableDictionary<IPAddress, AddressSite> sites, AddressPlan plan)
    {
        foreach (var (address, site) in sites.Where(site => site.Value != plan.Sites.GetValueOrDefault(site.Key)))
        {
            if (site.Problem is { } problem) Log.CannotHold(logger, address, problem);
        }
    }

    // The site keeps its device. If no other gateway takes the volume, clients find the address as soon as the link is back.
    private AddressSite CheckLink(AddressSite site) => site.Device is { } device && !network.HasLink(device)
        ? site with { Problem = $"{device} has no link", Advice = "check its cable and its switch" }
        : site;
}
