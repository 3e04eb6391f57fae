using System.CommandLine;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Finds the gateway of a command: that of <c>nasgate login</c>, or else the one on this machine.</summary>
internal sealed class GatewayAccess(CommonSettings common, Func<string, string?> environment)
{
    /// <summary>Null without a login, or if a setting selects a local gateway.</summary>
    public SavedLogin? FindLogin(ParseResult parse)
    {
        var sources = SettingSources.Open(parse.GetValue(common.Config), environment);
        var isLocal = sources.File is not null
            || common.HttpPort.IsSet(parse, sources) || common.Data.IsSet(parse, sources) || common.SecretFile.IsSet(parse, sources);
        return isLocal ? null : SavedLogin.Read(SavedLogin.FileOf(environment));
    }

    /// <summary>The options of a command line that selected the gateway, each with a space in front. None of them is a secret.</summary>
    public string FormatOptions(ParseResult parse) => string.Concat(
        from option in common.PlaceOptions
        from token in parse.GetResult(option)?.Tokens ?? []
        select $" {option.Name} {ShellWord.Quote(token.Value)}");

    public GatewayPlace PlaceOf(ParseResult parse) => GatewayPlace.Find(common, parse, environment);

    public ApiClient Open(ParseResult parse) => FindLogin(parse)?.Open() ?? OpenLocal(parse);

    public ApiClient OpenLocal(ParseResult parse)
    {
        var place = PlaceOf(parse);
        if (new RestoreMarks(place.Data).IsRehearsal && IsRealSite(place))
        {
            throw new SettingException(
                $"{place.Data} is a rehearsal, and the gateway on port {place.HttpPort} is not: specify the right --http-port",
                ErrorCode.Conflict);
        }

        return OpenLocal(place);
    }

    public ApiClient OpenWithSecret(ParseResult parse, HostPort gateway) =>
        OpenWithSecret(PlaceOf(parse).Secret, gateway, $"at {gateway}", "has another secret");

    private ApiClient OpenLocal(GatewayPlace place) => OpenWithSecret(
        place.Secret, new HostPort("127.0.0.1", place.HttpPort), $"on port {place.HttpPort} of this machine",
        "has another secret: specify --data or --http-port. If it runs an older version, restart it");

    // A rehearsal has the secret of the real site.
    private bool IsRealSite(GatewayPlace place)
    {
        using var api = OpenLocal(place);
        try
        {
            return api.AskAsync<StatusReport>($"GET status", null, default).GetAwaiter().GetResult().RestoredSite?.IsRehearsal != true;
        }
        catch (StartException)
        {
            // No gateway answers, which the call itself reports.
            return false;
        }
    }

    private ApiClient OpenWithSecret(ClusterSecret secret, HostPort gateway, string place, string distrust)
    {
        var seal = new TokenSeal(secret, TimeProvider.System);
        var identity = new ApiIdentity(IdentityKind.Machine, environment("SUDO_USER") ?? Environment.UserName, Role.Administrator);
        return new ApiClient(ClusterKey.Connect(secret), $"https://{gateway}", () => seal.SealBriefly(identity), place, distrust);
    }
}
