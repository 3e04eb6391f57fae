using System.Globalization;
using System.Net;
using Gateway.Network.Sockets;

namespace Gateway.Settings;

/// <summary>The settings that clients must find alike at every gateway. The first machine passes them on as defaults.</summary>
internal static class SharedSettings
{
    /// <summary>By their command-line names.</summary>
    public static IReadOnlyDictionary<string, string> Of(GatewayOptions options)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["listen"] = options.Listen.ToString(),
            ["nfs-port"] = TextOf(options.NfsPort),
            ["owner"] = options.RootOwner.ToString(CultureInfo.InvariantCulture),
            ["smb-encrypt"] = options.Smb.Encryption.ToString(),
            ["smb-signing"] = options.Smb.SigningRequired ? "required" : "enabled",
            ["allow-anonymous-list"] = options.Smb.AllowsAnonymousList ? "true" : "false",
        };
        if (options.Portmap == true) settings["portmap"] = "true";
        if (options.Smb.Port is { } smb) settings["smb-port"] = TextOf(smb);
        if (!options.Smb.OffersChannels) settings["smb-multichannel"] = "false";
        if (options.Https.Port is { } https) settings["https-port"] = TextOf(https);
        if (options.NfsTls.Names.Count > 0) settings["nfs-names"] = string.Join(',', options.NfsTls.Names);
        return settings;
    }

    /// <summary>The settings for another machine. If the first listens on one address only, so does that one.</summary>
    /// <param name="own">The address of the other machine.</param>
    public static IReadOnlyDictionary<string, string> For(IReadOnlyDictionary<string, string>? settings, IPAddress own) =>
        (settings ?? new Dictionary<string, string>()).Where(IsChosen).ToDictionary(
            setting => setting.Key,
            setting => setting.Key == "listen" && !IPAddress.Parse(setting.Value).IsAny ? own.ToString() : setting.Value);

    /// <summary>False for the value of <c>portmap</c> that earlier versions stored when nobody had set it.</summary>
    public static bool IsChosen(KeyValuePair<string, string> setting) => setting is not { Key: "portmap", Value: "false" };

    private static string TextOf(int port) => port == 0 ? "none" : port.ToString(CultureInfo.InvariantCulture);
}
