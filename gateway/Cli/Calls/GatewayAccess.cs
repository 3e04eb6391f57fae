using System.CommandLine;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Backups;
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

    /// <summary>The port for <see cref="UnversionedClient"/>.</summary>
    /// <exception cref="StartException">The gateway on the port does not match <c>--data</c> or <c>--secret-file</c>.</exception>
    public async Task<int> FindPortAsync(ParseResult parse, CancellationToken stop)
    {
        if (parse.GetResult(common.Data.Option) is null && parse.GetResult(common.SecretFile.Option) is null)
            return common.HttpPort.Read(parse, Sources(parse));

        var (_, port, secret) = PlaceOf(parse);
        return (await UnversionedClient.GetStatusAsync(port, stop)).ClusterId == secret.Cluster.ToString()
            ? port
            : throw new StartException($"the gateway on port {port} has another secret: specify the right --http-port");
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
        if (new RestoreMarks(place.Data).IsRehearsal && IsRealSite(place.HttpPort))
        {
            throw new SettingException(
                $"{place.Data} is a rehearsal, and the gateway on port {place.HttpPort} is not: specify the right --http-port",
                ErrorCode.Conflict);
        }

        return OpenWithSecret(
            place.Secret, new HostPort("127.0.0.1", place.HttpPort), $"on port {place.HttpPort} of this machine",
            "has another secret: specify --data or --http-port. If it runs an older version, restart it");
    }

    public ApiClient OpenWithSecret(ParseResult parse, HostPort gateway) =>
        OpenWithSecret(PlaceOf(parse).Secret, gateway, $"at {gateway}", "has another secret");

    private static bool IsRealSite(int port)
    {
        try
        {
            return UnversionedClient.GetStatusAsync(port, CancellationToken.None).GetAwaiter().GetResult()
                .RestoredSite?.IsRehearsal != true;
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

    private SettingSources Sources(ParseResult parse) => common.OpenSources(parse, environment);
}
