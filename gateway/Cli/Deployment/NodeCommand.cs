using System.CommandLine;
using System.Net;
using Gateway.Processes;
using Gateway.Settings;
using Gateway.Sockets;

namespace Gateway.Cli.Deployment;

/// <summary>The command that starts a backend node, which runs until it is stopped.</summary>
internal sealed class NodeCommand(CommonSettings common, Func<string, string?> environment)
{
    private readonly Setting<string?> _id = new(
        "id NAME", "the node's name in the cluster; required", "a name of letters, digits, '.', '_' and '-'", null, SettingParsers.NodeId);

    private readonly Setting<IPEndPoint?> _listen = new(
        "listen ADDRESS:PORT", "IP address and port on which the node accepts gateways; required", "address:port", null,
        SettingParsers.EndPoint);

    private readonly Setting<HostPort?> _advertise = new(
        "advertise HOST:PORT",
        "where gateways reach the node; a name is resolved at each connection. Required with etcd if the node listens on all addresses",
        "address:port or name:port", null, SettingParsers.HostPort, "--listen");

    private readonly Setting<bool> _witness = new(
        "witness", "with etcd: volumes use the node as a witness, which votes and keeps the journal but no content", "true or false",
        false, SettingParsers.Flag);

    private readonly ControlSettings _control = new();
    private readonly LinkSettings _links = new();

    public Command Node()
    {
        var command = new StartingCommand("node", "Start a backend node; the subcommands manage the nodes of volumes");
        foreach (var option in new[] { _id.Option, common.Data.Option, _listen.Option, _advertise.Option, common.SecretFile.Option })
            command.Options.Add(option);
        command.Options.Add(_witness.Option);
        foreach (var option in (Option[])[.. _control.Options, .. _links.Options]) command.Options.Add(option);
        foreach (var option in common.ProcessOptions.Append(common.StartJson)) command.Options.Add(option);
        command.SetAction((parse, stop) =>
        {
            var sources = SettingSources.Open(parse.GetValue(common.Config), environment);
            var options = new NodeOptions
            {
                Process = common.ReadProcess(parse, sources),
                Id = _id.Read(parse, sources) ?? throw new SettingException("--id is required"),
                Listen = _listen.Read(parse, sources) ?? throw new SettingException("--listen is required: address:port"),
                Control = _control.Read(parse, sources),
                Certificates = _links.Read(parse, sources),
                Advertise = _advertise.Read(parse, sources),
                Witness = _witness.Read(parse, sources),
            };
            if (options.Witness && options.Control.Etcd is null)
                throw new SettingException("--witness needs --control etcd=…; without etcd, use node add --witness");
            if (options.Control.Etcd is not null && options.Advertise is null && options.ListensOnAllAddresses)
                throw new SettingException("--advertise is required when the node listens on all addresses: address:port or name:port");

            return NodeProcess.RunAsync(options, stop);
        });
        return command;
    }
}
