using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Checks;
using Gateway.Cli.Processes;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands that start a gateway and run until they are stopped: <c>up</c> and <c>serve</c>.</summary>
internal sealed class ServingCommands(CommonSettings common, Func<string, string?> environment)
{
    private readonly MemberSettings _member = new();
    private readonly NodeSettings _nodes = new();
    private readonly GatewaySettings _gateway = new(common, environment);
    private readonly ControlSettings _control = new();
    private readonly LinkSettings _links = new();
    private readonly KubernetesSettings _kubernetes = new();

    private UpSettings UpSettings => new(common, _gateway, environment);

    public Command Up()
    {
        var command = GatewayCommand("up", "Start a gateway and its backend nodes in this process");
        foreach (var option in _nodes.OwnOptions) command.Options.Add(option);
        command.SetAction(async (parse, stop) =>
        {
            var sources = common.OpenServerSources(parse, environment);
            var options = UpSettings.Read(parse, sources);
            var (count, witness) = _nodes.ReadOwn(parse, sources);
            command.WarnOfUnusedKeys(sources, "exports", "shares");
            if (parse.GetValue(common.Listen.Option) is not null) await ListenConsent.RequireAsync(options, stop);
            return await UpProcess.RunAsync(options, count, witness, stop);
        });
        return command;
    }

    public Command Serve()
    {
        var command = GatewayCommand("serve", "Start a gateway for backend nodes that run elsewhere");
        foreach (var option in _nodes.ElsewhereOptions) command.Options.Add(option);
        foreach (var option in (Option[])[.. _member.Options, .. _control.Options, .. _links.Options, .. _kubernetes.Options])
            command.Options.Add(option);
        command.SetAction((parse, stop) =>
        {
            var sources = SettingSources.Open(parse.GetValue(common.Config), environment);
            var given = _gateway.Read(parse, sources, _nodes.ReadElsewhere(parse, sources));
            var options = _kubernetes.Read(_member.Read(given, parse, sources), parse, sources) with
            {
                Control = _control.Read(parse, sources),
                Certificates = _links.Read(parse, sources),
            };
            if (options.Control.Etcd is not null && options.Id is null)
                throw new SettingException("--id is required with --control etcd=…");
            if (options.Control.Etcd is null && options.Nodes.Count == 0)
                throw new SettingException("--nodes is required: id=address:port,…");

            command.WarnOfUnusedKeys(sources, "exports", "shares");
            return GatewayProcess.RunAsync(UpSettings.WithPlace(options), stop);
        });
        return command;
    }

    public Command Join() => new JoinCommand(common, UpSettings, environment).Join();

    public Command Check(Verbs verbs) => new CheckCommand(verbs, common, _gateway, Sources).Check();

    private StartingCommand GatewayCommand(string name, string description)
    {
        var command = new StartingCommand(name, description);
        foreach (var option in _gateway.Options.Append(common.StartJson)) command.Options.Add(option);
        return command;
    }

    private SettingSources Sources(ParseResult parse) => common.OpenSources(parse, environment);
}
