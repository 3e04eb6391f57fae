using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;
using Gateway.Hosting.Serving;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The options of <c>join</c> that describe this machine, and the request to be admitted as that.</summary>
internal sealed class JoinPlace(UpSettings up)
{
    private readonly Option<bool> _witness = Verbs.Option<bool>("--witness", "only vote: store no file content, and serve no clients");

    private readonly Option<string?> _name = Verbs.Option<string?>(
        "--name", "this machine's name in the cluster [default: its host name]", "NAME");

    private readonly Option<string?> _address = Verbs.Option<string?>(
        "--address", "this machine's fixed IP address [default: the one from which it reaches HOST]", "ADDRESS");

    private readonly Option<int?> _port = Verbs.Option<int?>(
        "--port", $"the first of {MachinePorts.Count} TCP ports for the other machines [default: {MachinePorts.UsualFirst}]", "PORT");

    private readonly Option<string?> _location = Verbs.Option<string?>(
        "--location", "RACK or ZONE/RACK: spread volumes keep their copies apart by these", "PLACE");

    private readonly Option<bool> _acceptLoss = Verbs.Option<bool>(
        "--accept-loss", "take the place of a dead machine although some content was only on its disk; asks first");

    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation");

    public IEnumerable<Option> Options => [_witness, _name, _address, _port, _location, _acceptLoss, _yes];

    public async Task<MachineIdentity> JoinAsync(
        ParseResult parse, SettingSources sources, string host, JoinToken token, JoinDirectory directory, CancellationToken stop)
    {
        var etcd = EtcdProgram.Find();
        var server = await JoinAddresses.ResolveAsync(host, stop);
        var address = JoinAddresses.ChooseOwn(parse.GetValue(_address), server);
        var place = new MachinePlace(
            parse.GetValue(_name) ?? MachinePlace.UsualName, address, new(parse.GetValue(_port) ?? MachinePorts.UsualFirst))
        {
            Location = parse.GetValue(_location),
        };
        if (parse.GetValue(_acceptLoss) && !parse.GetValue(_yes)) await ConfirmLossAsync(place.Name, new StandardInput(stop));

        var isWitness = parse.GetValue(_witness);
        var joiner = new Joiner(server, token, place, isWitness, TimeProvider.System)
        {
            Etcd = etcd.Version,
            AcceptsLoss = parse.GetValue(_acceptLoss),
            RequireUsable = shared =>
                isWitness ? [] : ClientPorts.TryAll(up.Read(parse, sources.WithDefaults(SharedSettings.For(shared, address)))),
        };
        return await joiner.RunAsync(directory, stop);
    }

    private static async Task ConfirmLossAsync(string name, TextReader input)
    {
        await Console.Error.WriteAsync(
            $"The old disk of {name} can never return, and files that need it stay unreadable. Type {name} to confirm: ");
        if (input.ReadLine()?.Trim() != name) throw new SettingException("the name does not match: nothing was changed");
    }
}
