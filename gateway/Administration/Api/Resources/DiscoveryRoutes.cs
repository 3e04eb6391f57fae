using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>How computers find the cluster, and come to trust its console.</summary>
internal static class DiscoveryRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("PUT settings/name", Role.Administrator, "setting set name", "Set the name of the cluster in its network")
            .Does<NetworkName>(SetNameAsync),
        new Route("PUT settings/discovery", Role.Administrator, "setting set discovery", "Enable or disable announcements on the network")
            .Does<Switch>((call, discovery) => call.Api.Presence.Name.ChangeAsync(now => now with { On = discovery.On }, call.Aborted)),
        new Route("GET certificate", Role.Viewer, "certificate", "Get the certificate that makes browsers trust the console")
            .Shows(call => new TrustedCertificate(DerivedAuthority.Console.Export(call.Gateway.Secret, call.Gateway.Time.GetUtcNow()))),
        new Route("GET nfs-certificate", Role.Viewer, "certificate", "Get the certificate that makes NFS clients trust the cluster")
            .Shows(call => call.Gateway.Options.NfsTls.CertificateFile is null
                ? new TrustedCertificate(DerivedAuthority.Nfs.Export(call.Gateway.Secret, call.Gateway.Time.GetUtcNow()))
                : throw new ApiException(409, "NFS presents the certificate of --nfs-cert", "clients must trust its authority")),
    ];

    public static async Task<SettingsReport> AddToAsync(SettingsReport report, ApiCall call)
    {
        var record = await call.Api.Presence.Name.ReadAsync(call.Aborted);
        return report with { Discovery = record.On, Name = record.Name, LocalName = $"{record.NameInUse()}.local" };
    }

    private static Task<DiscoveryRecord> SetNameAsync(ApiCall call, NetworkName wanted)
    {
        var name = wanted.Name.ToLowerInvariant();
        if (name.EndsWith(".local", StringComparison.Ordinal)) name = name[..^".local".Length];
        return DiscoveryRecord.IsName(name)
            ? call.Api.Presence.Name.ChangeAsync(now => now with { Name = name, Number = 1 }, call.Aborted)
            : throw ApiException.Invalid($"a name must have {DiscoveryRecord.NameForm}");
    }
}

/// <param name="Name">1 to 15 letters, digits and hyphens, with a letter first. Case is ignored.</param>
internal sealed record NetworkName(string Name);

/// <param name="Pem">The certificate of the authority that signs the certificates of the console.</param>
internal sealed record TrustedCertificate(string Pem);
