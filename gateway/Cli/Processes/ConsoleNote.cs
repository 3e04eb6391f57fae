using System.Net;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Operations.Sharing;
using Gateway.Identity.Users;

namespace Gateway.Cli.Processes;

/// <summary>The end of the start-up text: warnings, the name of the server, and how to open the console.</summary>
internal static class ConsoleNote
{
    /// <param name="logsIn">Adds a link that logs its user in as an administrator.</param>
    public static string Of(ApiParts api, bool logsIn)
    {
        var code = logsIn
            ? "#start=" + api.Logons.Links.Make(new ApiIdentity(IdentityKind.Machine, "start", Role.Administrator))
            : "";
        var network = api.NetworkAddress is { } address
            ? $"\n  {address}/{code}\n  (its key has the SHA-256 {api.Certificates.Fingerprint})"
            : "";
        var how = logsIn
            ? "The link works once and expires in an hour"
            : $"{api.Gateway.Options.CommandOf("console")} prints a link that logs you in";
        var notes = $"{Rehearsal(api)}{Exposure(api)}{FoundAs(api)}{RemoteUse(api)}";
        return $"{notes}Open the console in a browser. {how}:\n  {api.LocalAddress}/{code}{network}";
    }

    private static string Rehearsal(ApiParts api) => api.Gateway.Backups.Restored.IsRehearsal
        ? "This site is a rehearsal of a restore. It is not backed up, takes no service address, uses no domain and sends no alerts.\n"
            + $"If the old site is gone, make this the real one: {api.Gateway.Options.CommandOf("backup resume")}\n\n"
        : "";

    private static string Exposure(ApiParts api) =>
        NfsExposure.Describe(api.Gateway.Options, api.Gateway.Server.Volumes) is { } text ? $"{PlainText.Of(text)}\n\n" : "";

    private static string FoundAs(ApiParts api) => api.Presence.LocalName is { } name
        ? $"Computers in this network find the server as {name}. To rename it: {api.Gateway.Options.CommandOf("setting set name NAME")}\n\n"
        : "";

    // A server has no browser, and a loopback link does not work from another computer.
    private static string RemoteUse(ApiParts api)
    {
        var options = api.Gateway.Options;
        if (api.NetworkAddress is not null) return "";

        var tunnel = "For a browser on another computer, run this there first: "
            + $"ssh -L {options.HttpPort}:127.0.0.1:{options.HttpPort} {Dns.GetHostName()}\n";
        return options.MayChooseNetwork && options.Https.Port != 0
            ? $"{tunnel}Or serve the network, and then run: {options.CommandOf("console")}\n"
            : tunnel;
    }
}
