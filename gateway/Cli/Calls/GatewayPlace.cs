using System.CommandLine;
using System.Globalization;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Hosting.Following;
using Gateway.Hosting.Serving;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>The local gateway of a command: its data directory, its HTTP port, and its cluster's secret.</summary>
internal sealed record GatewayPlace(string Data, int HttpPort, ClusterSecret Secret)
{
    /// <exception cref="OperationException">The secret is missing or unreadable.</exception>
    public static GatewayPlace Find(CommonSettings common, ParseResult parse, Func<string, string?> environment)
    {
        var sources = common.OpenSources(parse, environment);
        var data = Path.GetFullPath(common.Data.Read(parse, sources));
        var port = common.HttpPort.Read(parse, sources);
        return new GatewayPlace(data, port, FindSecret(common, parse, sources, data));
    }

    /// <summary>The options with which <see cref="Find"/> finds a gateway with these settings, each with a space in front.</summary>
    public static string ArgumentsOf(ProcessOptions process, int httpPort)
    {
        var ownSecret = process.SecretFile == CommonSettings.OwnSecretFile(process.DataDirectory);
        var (option, path, standard) = ownSecret
            ? ("--data", process.DataDirectory, CommonSettings.DefaultDataDirectory())
            : ("--secret-file", process.SecretFile, CommonSettings.DefaultSecretFile());
        var place = path == standard ? "" : $" {option} {MountCommand.Word(path)}";
        return httpPort == CommonSettings.DefaultHttpPort
            ? place
            : string.Create(CultureInfo.InvariantCulture, $"{place} --http-port {httpPort}");
    }

    /// <summary>Finds the secret of a gateway that has run. <c>up</c> and <c>serve</c> create it in the same file.</summary>
    /// <exception cref="OperationException">The secret is missing or unreadable.</exception>
    public static ClusterSecret FindSecret(CommonSettings common, ParseResult parse, SettingSources sources, string data)
    {
        try
        {
            return ClusterSecret.FromKey(SharedSecret.LoadOrCreate(FindSecretFile(common, parse, sources, data)));
        }
        catch (StartException error)
        {
            throw new OperationException(ErrorCode.Unauthenticated, error.Message);
        }
    }

    /// <exception cref="StartException">The file does not exist.</exception>
    public static string FindSecretFile(CommonSettings common, ParseResult parse, SettingSources sources, string data)
    {
        var file = Path.GetFullPath(common.SecretFile.Read(parse, sources));
        var ownFile = CommonSettings.OwnSecretFile(data);
        if (!common.SecretFile.IsSet(parse, sources) && File.Exists(ownFile)) file = ownFile;

        if (new MachineDirectory(data).ReadIdentity() is { Own.Witness: true } witness)
        {
            var others = string.Join(" or ", witness.Peers.Where(peer => !peer.Witness).Select(peer => peer.Name));
            throw new StartException($"this machine is a witness and has no gateway: run the command on {others}");
        }

        // The default secret would lead to another gateway of this machine.
        if (!common.SecretFile.IsSet(parse, sources) && SecondSiteOptions.HasOnlyCaches(data))
        {
            throw new StartException(
                $"{data} has the caches of nasgate backup serve, which takes no commands: see its log in {Path.Join(data, "logs")}");
        }

        if (File.Exists(file)) return file;

        // Starting the gateway would not help then.
        var loss = LostSecret.Describe(
            common.SecretFile.IsSet(parse, sources) ? file : ownFile, LostSecret.FindOwnNodes(data).FirstOrDefault());
        var advice = common.Data.IsSet(parse, sources) && !Directory.Exists(data)
            ? $"the data directory {data} does not exist"
            : Environment.IsPrivilegedProcess ? "start the gateway first, or specify --data or --secret-file"
            : "use sudo or nasgate login, start the gateway first, or specify --data or --secret-file";
        throw new StartException(loss is null ? $"no secret found at {file}: {advice}" : $"{loss}: {LostSecret.Advice}");
    }
}
