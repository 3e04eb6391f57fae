using System.CommandLine;
using Gateway.Kubernetes.Csi;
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

    public Command Csi() => new("csi", "Run the CSI driver for Kubernetes")
    {
        new CsiControllerCommand(this).Controller(), new CsiNodeCommand(this).Node(),
        new CsiCredentialsCommands(common, environment).Credentials(), new CsiCredentialsCommands(common, environment).Revoke(),
    };

    /// <summary>Creates a command that serves a socket until it is stopped.</summary>
    /// <param name="options">Its options besides the shared ones.</param>
    public Command Serving(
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
}
