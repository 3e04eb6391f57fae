using System.Net;
using Gateway.Hosting;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Finds exports that let whole networks past the permissions. NFSv3 trusts the user id that a computer sends.</summary>
internal static class NfsExposure
{
    private const string Advice = "Name the computers that need NFS, or turn it off: nasgate setting set nfs";
    private const string ExportAdvice = "Name the computers that need it: nasgate export set";

    /// <summary>Null if there is none, or if the gateway does not serve NFS to other machines.</summary>
    public static string? Describe(GatewayOptions options, IEnumerable<string> volumes)
    {
        if (options.NfsPort == 0 || IPAddress.IsLoopback(options.Listen)) return null;

        var open = ListOpen(ExportTable.WithDefaults(options.Exports, volumes));
        return open.Count == 0 ? null : $"{Describe(open, "can")} {Advise(open, Advice)}";
    }

    /// <summary>What follows when a gateway with these exports begins to serve the network. Empty if they expose nothing.</summary>
    /// <param name="advice">How to choose the clients of the volumes' own exports.</param>
    public static string[] Foretell(IEnumerable<ExportOptions> exports, string advice) => ListOpen(exports) is [_, ..] open
        ? [Describe(open, "will be able to"), Advise(open, advice)]
        : [];

    /// <summary>Says what the gateway lacks to serve the export as it is configured.</summary>
    public static IEnumerable<string> ListMissing(GatewayParts gateway, ExportOptions export)
    {
        if (export.Protection().OffersKerberos && !gateway.Users.Domain.AcceptsTickets)
            yield return "no client can use Kerberos until the cluster has a domain: nasgate domain join";
        if (export.Tls == ExportTls.Certificate && gateway.Options.NfsTls.ClientAuthorityFile is null)
            yield return "no client can show a certificate until the gateways have --nfs-client-ca";
    }

    /// <summary>The same for the first export that lacks something, as after <c>domain leave</c>. Null if none does.</summary>
    public static string? DescribeMissing(GatewayParts gateway) => gateway.Options.Exports
        .SelectMany(export => ListMissing(gateway, export), (export, text) => $"In the export {export.Path}, {text}").FirstOrDefault();

    /// <summary>True for a volume's default export, even if its clients have been changed.</summary>
    public static bool IsOfVolume(ExportOptions export) => export.Directory.Length == 0 && export.IsAt("/" + export.Volume);

    private static List<ExportOptions> ListOpen(IEnumerable<ExportOptions> exports) =>
        [.. exports.Where(one => one.Clients.Any(IsWide) && one.Protection() is { NeedsTicket: false, Tls: not ExportTls.Certificate })];

    private static string Advise(List<ExportOptions> open, string forVolumes) => open.TrueForAll(IsOfVolume) ? forVolumes : ExportAdvice;

    private static string Describe(List<ExportOptions> open, string verb)
    {
        var rules = open.SelectMany(export => export.Clients).Where(IsWide).ToList();
        var where = open.Exists(export => export.IsDefault()) ? "a private network" : List(rules.Select(rule => rule.Match));
        var who = rules.Exists(rule => rule.Squash == Squash.None) ? "root" : "any user";
        return $"Over NFS, every computer in {where} {verb} act as {who} in {List(open.Select(export => export.Path))}, "
            + "whatever the permissions say.";

        static string List(IEnumerable<string> texts) => string.Join(", ", texts.Distinct());
    }

    private static bool IsWide(ExportClientOptions client) =>
        client.Squash != Squash.All && !client.IsLocal() && !AddressRange.ParseStored(client.Match).IsSingle;
}
