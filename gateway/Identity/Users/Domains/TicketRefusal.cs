using Gateway.Identity.Kerberos;
using Gateway.Protocol.Kerberos;

namespace Gateway.Identity.Users.Domains;

/// <summary>Why a ticket is refused, and what the administrator can do.</summary>
internal readonly record struct TicketRefusal(LogonFailure Cause, string Advice)
{
    // RFC 4120 7.5.9
    private const int Expired = 32;
    private const int NotYetValid = 33;
    private const int Skew = 37;

    public static TicketRefusal Of(GssException error, ApRequest request, DomainSnapshot domain) => error.KerberosError switch
    {
        Skew or NotYetValid => new(
            LogonFailure.ClockSkew, "the clocks differ by more than 5 minutes; check NTP there, here and on the domain controllers"),
        Expired => new(LogonFailure.TicketExpired, "its ticket has expired; log on there again, and check the clocks"),
        _ => OfUnopened(error, request, domain),
    };

    // The library tries every key and reports one failure, so the ticket's clear text tells more.
    private static TicketRefusal OfUnopened(GssException error, ApRequest request, DomainSnapshot domain)
    {
        var (service, host) = (UserName.ForLog($"{request.Service}@{request.Realm}"), request.Service.Split('/')[^1]);
        var names = domain.Record.Names.SelectMany(name => (string[])[name, name.Split('.')[0]]);
        if (!request.Realm.Equals(domain.Record.Realm, StringComparison.OrdinalIgnoreCase)
            || !names.Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            return new(LogonFailure.ForeignTicket, $"its ticket is for {service}; connect to {domain.Record.Names[0]}");
        }

        if (!KeytabEntry.IsAes(request.KeyType))
            return new(LogonFailure.UnknownKey, $"the ticket for {service} does not use AES; enable AES for that account in the domain");

        return Keytab.TryParse(domain.Keytab, out var keys) && keys.Any(key => key.Version == request.KeyVersion)
            ? new(LogonFailure.Altered, $"its ticket for {service} does not open ({UserName.ForLog(error.Message)}); "
                + "if others fail too, run nasgate domain status")
            : new(LogonFailure.UnknownKey, $"key {request.KeyVersion} of {service} is not known here; run nasgate domain status");
    }
}
