using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Processes;
using Gateway.Kubernetes.Csi;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary><c>nasgate csi controller</c>.</summary>
internal sealed class CsiControllerCommand(CsiCommands csi)
{
    private readonly Option<string> _server = Verbs.Option<string>("--server", "the API of any gateway: https://HOST:8443", "URL", true);
    private readonly Option<string> _credentials = Verbs.Option<string>("--credentials", "written by csi credentials", "FILE", true);
    private readonly Option<string> _nodes = Verbs.Option<string>(
        "--node-namespace", "admit the machines whose node plugins run in this namespace, and remove all that are not Nodes", "NAME");

    public Command Controller() => csi.Serving(
        "controller", "Start the part of the driver that creates claims and snapshots", [_server, _credentials, _nodes],
        (options, parse, _, stop) => CsiControllerProcess.RunAsync(
            options, ParseServer(parse.GetRequiredValue(_server)), DriverCredentials.Read(parse.GetRequiredValue(_credentials)),
            parse.GetValue(_nodes), stop));

    private static Uri ParseServer(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var server) && server is { Scheme: "https", PathAndQuery: "/", UserInfo: "" }
            ? server
            : throw new SettingException($"--server: '{text}' does not have the form https://HOST:PORT");
}
