using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cli.Processes;
using Gateway.Cluster.Records;
using Gateway.Kubernetes.Csi;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands of the CSI driver, and the settings that they share.</summary>
internal sealed class CsiCommands(CommonSettings common, Func<string, string?> environment)
{
    private readonly Setting<string> _socket = new(
        "socket PATH", "Unix socket on which the driver answers", "a path", "/csi/csi.sock", SettingParsers.Text);

    private readonly Setting<string> _driverName = new(
        "driver-name NAME", "the driver's name in Kubernetes", "a domain name of up to 63 characters", CsiIdentity.DefaultDriverName,
        (text, out name) => CsiIdentity.IsDriverName(name = text));

    private readonly Option<string> _server = Verbs.Option<string>("--server", "the API of any gateway: https://HOST:8443", "URL", true);
    private readonly Option<string> _credentials = Verbs.Option<string>("--credentials", "written by csi credentials", "FILE", true);
    private readonly Option<string> _nodes = Verbs.Option<string>(
        "--node-namespace", "admit the machines whose node plugins run in this namespace, and remove all that are not Nodes", "NAME");

    private readonly Setting<string?> _machine = Text("node-id NAME", "the name of this machine's Node; required");

    private readonly Setting<string?> _registration = Text(
        "registration-socket PATH", "socket to create in the kubelet's plugins_registry; --socket must then be a path of the machine");

    private readonly Setting<string?> _namespace = Text(
        "service-namespace NAME", "follow the Services of volumes in this namespace, and publish the addresses of this machine");

    private readonly Setting<int?> _relayPort = new(
        "lock-relay-port PORT", "port on which gateways report granted locks; needs --service-namespace", "a port from 1 to 65535", null,
        SettingParsers.OptionalPort);

    private readonly Argument<string> _file = Verbs.Argument("FILE", "where to write them; only its owner can read it");

    public Command Csi() => new("csi", "Run the CSI driver for Kubernetes")
    {
        Controller(), Node(), Credentials(), Revoke(),
    };

    private static Uri ParseServer(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var server) && server is { Scheme: "https", PathAndQuery: "/", UserInfo: "" }
            ? server
            : throw new SettingException($"--server: '{text}' does not have the form https://HOST:PORT");

    private static Setting<string?> Text(string usage, string description) =>
        new(usage, description, "a value", null, (text, out value) => (value = text).Length > 0);

    /// <summary>Creates a command that serves a socket until it is stopped.</summary>
    /// <param name="options">Its options besides the shared ones.</param>
    private StartingCommand Serving(
        string name, string description, Option[] options, Func<CsiOptions, ParseResult, SettingSources, CancellationToken, Task<int>> run)
    {
        var command = new StartingCommand(name, description);
        Option[] all = [_socket.Option, .. options, _driverName.Option, common.LogLevel.Option, common.LogOutput.Option];
        foreach (var option in all.Concat([common.UnusedData, common.Config, common.StartJson])) command.Options.Add(option);
        command.SetAction((parse, stop) =>
        {
            var sources = SettingSources.Open(parse.GetValue(common.Config), environment);
            var shared = new CsiOptions(
                _socket.Read(parse, sources), _driverName.Read(parse, sources), common.LogLevel.Read(parse, sources),
                common.LogOutput.Read(parse, sources));
            return run(shared, parse, sources, stop);
        });
        return command;
    }

    private StartingCommand Controller() => Serving(
        "controller", "Start the part of the driver that creates claims and snapshots", [_server, _credentials, _nodes],
        (options, parse, _, stop) => CsiControllerProcess.RunAsync(
            options, ParseServer(parse.GetRequiredValue(_server)), DriverCredentials.Read(parse.GetRequiredValue(_credentials)),
            parse.GetValue(_nodes), stop));

    private StartingCommand Node() => Serving(
        "node", "Start the node plugin, which mounts claims on this machine",
        [_machine.Option, _registration.Option, _namespace.Option, _relayPort.Option], (driver, parse, sources, stop) =>
        {
            var options = new CsiNodeOptions(
                _machine.Read(parse, sources) ?? throw new SettingException("--node-id is required"), _registration.Read(parse, sources),
                _namespace.Read(parse, sources), _relayPort.Read(parse, sources));
            return options is { LockRelayPort: not null, ServiceNamespace: null }
                ? throw new SettingException("--lock-relay-port needs --service-namespace")
                : CsiNodeProcess.RunAsync(driver, options, stop);
        });

    private Command Credentials()
    {
        var command = new Command("credentials", "Derive the controller's credentials, which allow only claims, from the cluster's secret")
        {
            _file, common.SecretFile.Option, common.UnusedData, common.Config, common.Json,
        };
        command.SetAction(parse =>
        {
            var secret = common.SecretFile.Read(parse, common.OpenSources(parse, environment));
            if (!File.Exists(secret)) throw new StartException($"the secret file {secret} does not exist; specify it with --secret-file");

            var file = parse.GetRequiredValue(_file);
            DriverCredentials.Issue(ClusterSecret.FromKey(SharedSecret.LoadOrCreate(secret)), TimeProvider.System).Write(file);
            Output.Write(parse.GetValue(common.Json), new { Done = true }, [$"wrote the credentials to {file}"]);
        });
        return command;
    }

    private Command Revoke() => new Verbs(common, environment).Change(
        "invalidate", "Revoke all credentials that were written until now", [], run => run.SendAsync($"DELETE csi-tokens"),
        _ => "revoked the credentials; restart the controller's pod to give it new ones");
}
