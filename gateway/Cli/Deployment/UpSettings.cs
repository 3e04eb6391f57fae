using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Reads the settings of <c>up</c>, also for <c>join</c>, which starts it.</summary>
internal sealed class UpSettings(CommonSettings common, GatewaySettings gateway, Func<string, string?> environment)
{
    /// <summary>What is not decided by the cluster, and so can be given to <c>join</c>.</summary>
    private static readonly string[] OwnNames =
    [
        "--data", "--listen", "--nfs-port", "--smb-port", "--http-port", "--https-port", "--memory", "--secret-file", "--metrics-port",
        "--log-level", "--log-output", "--config",
    ];

    public IEnumerable<Option<string?>> MachineOptions =>
        gateway.Options.OfType<Option<string?>>().Where(option => OwnNames.Contains(option.Name));

    /// <summary>Whether the user has given a setting, which the service of the package would not have.</summary>
    public bool HasSettings(ParseResult parse) =>
        ArgumentsOf(parse).Any() || environment("NASGATE_DATA") is not null || environment("NASGATE_CONFIG") is not null;

    /// <summary>The <see cref="MachineOptions"/> that were given, as arguments.</summary>
    public IEnumerable<string> ArgumentsOf(ParseResult parse) =>
        MachineOptions.SelectMany(option => parse.GetValue(option) is { } value ? (string[])[option.Name, value] : []);

    /// <summary>On a member, settings that are not given have the values of its cluster.</summary>
    public GatewayOptions Read(ParseResult parse, SettingSources sources)
    {
        var data = Path.GetFullPath(common.Data.Read(parse, sources));
        if (new MachineDirectory(data).ReadIdentity() is { } member)
            sources = sources.WithDefaults(SharedSettings.For(member.Settings, member.Address));
        else if (FormerSettings.Read(data) is { } former)
            sources = sources.WithDefaults(former.Where(SharedSettings.IsChosen).ToDictionary());

        // Everything that `up` creates is in one directory, so that it can be moved as a whole. The secret is there too, unless the
        // user names another file.
        var options = gateway.ReadForUp(parse, sources);
        return WithPlace(common.SecretFile.IsSet(parse, sources)
            ? options
            : options with { Process = options.Process with { SecretFile = CommonSettings.OwnSecretFile(data) } });
    }

    public GatewayOptions WithPlace(GatewayOptions options) => options with
    {
        Program = environment("NASGATE_COMMAND") ?? options.Program,
        PlaceArguments = GatewayPlace.ArgumentsOf(options.Process, options.HttpPort),
    };
}
