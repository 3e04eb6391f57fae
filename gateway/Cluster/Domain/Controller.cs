using System.Globalization;
using System.Net;
using Gateway.FileSystem.Security;
using Gateway.Identity.Kerberos;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>A domain controller, or the KDC of a plain realm, that has answered. What it has said is not authenticated.</summary>
internal sealed record Controller(string Realm, string Name, IPAddress Address, int KdcPort = Controller.UsualKdcPort)
{
    public const int UsualKdcPort = 88;

    private const int LdapPort = 389;

    /// <summary>How far its clock is ahead; zero for a plain KDC.</summary>
    public TimeSpan Skew { get; private init; }

    /// <summary>Null if it does not tell that before a logon.</summary>
    public Sid? DomainSid { get; private init; }

    /// <summary>Such as <c>DC=CORP,DC=TEST</c>.</summary>
    public string Root => string.Join(',', Realm.Split('.').Select(label => $"DC={label}"));

    /// <summary>Reads the root DSE, which needs no logon.</summary>
    public async Task<Controller> DescribeAsync(TimeProvider time, CancellationToken cancellation)
    {
        using var ldap = new LdapConnection(await Frames.ConnectAsync(Address, LdapPort, cancellation));
        var search = new LdapSearch("", null, "dnsHostName", "currentTime", "defaultNamingContext") { WantsSids = true };
        if (await ldap.SearchAsync(search, cancellation) is not [var entry]
            || entry.Text("defaultNamingContext").Split(';') is not [.. var ids, var root]
            || !root.Equals(Root, StringComparison.OrdinalIgnoreCase) || !DomainNames.IsHost(entry.Text("dnsHostName"))
            || !DateTimeOffset.TryParseExact(
                entry.Text("currentTime"), "yyyyMMddHHmmss.f'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
                out var now))
        {
            throw new IOException($"it is no controller of {Realm}");
        }

        var sid = ids.Select(id => id.Split('=', '>') is ["<SID", var text, _] && Sid.TryParse(text, out var parsed) ? parsed : null);
        return this with { Name = entry.Text("dnsHostName"), Skew = now - time.GetUtcNow(), DomainSid = sid.LastOrDefault() };
    }

    /// <param name="cancellation">Ends all requests of the cache.</param>
    public TicketCache OpenTickets(CancellationToken cancellation) => new(Realm, async request =>
    {
        await using var stream = await Frames.ConnectAsync(Address, KdcPort, cancellation);
        await stream.WriteAsync(Frames.Of(request), cancellation);
        return await Frames.ReadAsync(stream, cancellation);
    });

    public async Task<LdapConnection> BindAsync(TicketCache tickets, CancellationToken cancellation)
    {
        // Any computer may register ldap/ITS-NAME. Only controllers have the name with the domain as its third part.
        var server = $"ldap/{Name}/{Realm.ToLowerInvariant()}@{Realm}";
        using var credential = await tickets.GetAsync(server);
        var ldap = new LdapConnection(await Frames.ConnectAsync(Address, LdapPort, cancellation));
        try
        {
            await ldap.BindAsync(credential, server, cancellation);
            return ldap;
        }
        catch
        {
            ldap.Dispose();
            throw;
        }
    }
}
