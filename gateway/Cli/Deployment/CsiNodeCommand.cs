using System.CommandLine;
using Gateway.Cli.Processes;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>csi node</c>.</summary>
internal sealed class CsiNodeCommand(CsiCommands shared)
{
    private readonly Setting<string?> _machine = Text("node-id NAME", "the name of this machine's Node; required");

    private readonly Setting<string?> _registration = Text(
        "registration-socket PATH", "socket to create in the kubelet's plugins_registry; --socket must then be a path of the machine");

    private readonly Setting<string?> _namespace = Text(
        "service-namespace NAME", "follow the Services of volumes in this namespace, and publish the addresses of this machine");

    private readonly Setting<int?> _relayPort = new(
        "lock-relay-port PORT", "port on which gateways report granted locks; needs --service-namespace", "a port from 1 to 65535", null,
        SettingParsers.OptionalPort);

    public Command Node() => shared.Serving(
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

    private static Setting<string?> Text(string usage, string description) =>
        new(usage, description, "a value", null, (text, out value) => (value = text).Length > 0);
}
