using System.CommandLine;
using System.Globalization;
using System.Net;
using Gateway.Cli.Processes;
using Gateway.Network.Sockets;
using Gateway.Replication.Trays;
using Gateway.Settings;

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

    private readonly Setting<string?> _location = new(
        "location PLACE", "with etcd: HOST, RACK/HOST or ZONE/RACK/HOST, with which the node joins spread volumes",
        StorageNode.LocationSyntax, null, ParseLocation, "its host");

    private readonly Setting<double?> _weight = new(
        "weight FACTOR", "with etcd: multiplies its share of new content in spread volumes", "a number from 0.01 to 100", null, ParseWeight,
        "1");

    private readonly ControlSettings _control = new();
    private readonly LinkSettings _links = new();

    public Command Node()
    {
        var command = new StartingCommand("node", "Start a backend node; the subcommands manage the nodes of volumes");
        foreach (var option in new[] { _id.Option, common.Data.Option, _listen.Option, _advertise.Option, common.SecretFile.Option })
            command.Options.Add(option);
        foreach (var option in (Option[])[_witness.Option, _location.Option, _weight.Option, .. _control.Options, .. _links.Options])
            command.Options.Add(option);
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
                Location = _location.Read(parse, sources),
                Weight = _weight.Read(parse, sources),
            };
            if (options is not { Location: null, Weight: null } && options.Control.Etcd is null)
                throw new SettingException("--location and --weight need --control etcd=…; without etcd, give them to node add");
            if (options.Witness && options.Control.Etcd is null)
                throw new SettingException("--witness needs --control etcd=…; without etcd, use node add --witness");
            if (options.Control.Etcd is not null && options.Advertise is null && options.ListensOnAllAddresses)
                throw new SettingException("--advertise is required when the node listens on all addresses: address:port or name:port");

            command.WarnOfUnusedKeys(sources);
            return NodeProcess.RunAsync(options, stop);
        });
        return command;
    }

    private static bool ParseLocation(string text, out string? location) => StorageNode.IsLocation(location = text);

    private static bool ParseWeight(string text, out double? weight)
    {
        weight = double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : null;
        return weight is >= StorageNode.WeightMin and <= StorageNode.WeightMax;
    }
}
