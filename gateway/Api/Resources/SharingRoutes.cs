using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Nfs.Exports;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Shares and exports.</summary>
internal static class SharingRoutes
{
    private static readonly SharingList<ShareOptions> Shares = new(SharesRecord.Key)
    {
        Configured = options => options.Smb.Shares,
        Read = value => SharingRecords.ReadShares(value, "this form"),
        Write = SharingRecords.Write,
        WithDefaults = (shares, volumes) => [.. shares.Union(volumes.SelectMany(volume => SmbPresence.OptionsOf(shares, volume)))],
        IsNamed = (share, name) => share.Name.Equals(name, StringComparison.OrdinalIgnoreCase),
    };

    private static readonly SharingList<ExportOptions> Exports = new(ExportsRecord.Key)
    {
        Configured = options => options.Exports,
        Read = value => SharingRecords.ReadExports(value, "this form"),
        Write = SharingRecords.Write,
        WithDefaults = ExportTable.WithDefaults,
        IsNamed = (export, path) => export.Path == path,
    };

    public static IEnumerable<Route> All =>
    [
        new Route("GET shares", Role.Viewer, "share list", "The shares over SMB").Answers(Shares.ListAsync),
        new Route("PUT shares/{name}", Role.Administrator, "share set", "Add or replace a share").Does<ShareOptions>((call, share) =>
            Shares.SetAsync(call, call["name"], share with
            {
                Name = ComposedLetters.Compose(call["name"]),
                Volume = VolumeOf(call, share.Volume),
                Directory = share.Directory.Trim('/'),
            })),
        new Route("DELETE shares/{name}", Role.Administrator, "share remove", "Remove a share. The files stay")
            .Does(call => Shares.SetAsync(call, call["name"], null)),
        new Route("GET exports", Role.Viewer, "export list", "The exports over NFS").Answers(Exports.ListAsync),
        new Route("PUT exports?path", Role.Administrator, "export set", "Add or replace an export").Does<ExportOptions>((call, export) =>
            Exports.SetAsync(call, call["path"], export with
            {
                Path = call["path"],
                Volume = VolumeOf(call, export.Volume),
                Directory = export.Directory.Trim('/'),
            })),
        new Route("DELETE exports?path", Role.Administrator, "export remove", "Remove an export. The files stay")
            .Does(call => Exports.SetAsync(call, call["path"], null)),
    ];

    private static string VolumeOf(ApiCall call, string named)
    {
        var volume = named.Length == 0 ? GatewayOptions.FirstVolume : named;
        return call.Gateway.Volumes.Find(volume) is null ? throw ApiException.Missing("volume", volume) : volume;
    }
}
