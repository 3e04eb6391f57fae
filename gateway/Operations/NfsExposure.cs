using System.Net;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Operations;

/// <summary>Finds exports that let whole networks past the permissions. NFSv3 trusts the user id that a computer sends.</summary>
internal static class NfsExposure
{
    private const string Advice = "Name the computers that need NFS, or turn it off: nasgate setting set nfs";

    /// <summary>Null if there is none, or if the gateway does not serve NFS to other machines.</summary>
    public static string? Describe(GatewayOptions options, IEnumerable<string> volumes)
    {
        if (options.NfsPort == 0 || IPAddress.IsLoopback(options.Listen)) return null;

        var open = ExportTable.WithDefaults(options.Exports, volumes)
            .Select(export => (export, Rules: export.Clients.Where(IsWide).ToList())).FirstOrDefault(one => one.Rules.Count > 0);
        if (open.export is not { } first) return null;

        var where = first.IsDefault() ? "a private network" : string.Join(", ", open.Rules.Select(rule => rule.Match));
        var who = open.Rules.Exists(rule => rule.Squash == Squash.None) ? "root" : "any user";
        var advice = IsOfVolume(first) ? Advice : $"Name the computers that need it: nasgate export set {first.Path} --client";
        return $"Over NFS, every computer in {where} can act as {who} in {first.Path}, whatever the permissions say. {advice}";
    }

    /// <summary>True for the export that a volume gets by default, whoever its clients are now.</summary>
    public static bool IsOfVolume(ExportOptions export) => export.Directory.Length == 0 && export.IsAt("/" + export.Volume);

    public static bool IsLocal(ExportClientOptions client) => AddressRange.ParseStored(client.Match).IsLoopback;

    private static bool IsWide(ExportClientOptions client) =>
        client.Squash != Squash.All && !IsLocal(client) && !AddressRange.ParseStored(client.Match).IsSingle;
}
