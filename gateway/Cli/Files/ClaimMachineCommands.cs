using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Cluster.Records;

namespace Gateway.Cli.Files;

/// <summary>The commands under <c>claim machine</c>.</summary>
internal sealed class ClaimMachineCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the machine's name");
    private readonly Argument<string[]> _addresses = new("ADDRESS") { Description = "its IP addresses", Arity = ArgumentArity.OneOrMore };
    private readonly Option<string> _host = Verbs.Option<string>("--host-name", "what uname -n prints there, if not its name", "NAME");

    public Command Machine() => new("machine", "Manage the machines that may mount claims")
    {
        verbs.Make("list", "List the machines that may mount claims", [verbs.Json], run => run.ListAsync<ClaimMachine>(
            $"GET claim-machines", "name,host name,addresses",
            one => [one.Name, one.HostName, AddressesOf(one)])),
        verbs.Make("show", "Show a machine that may mount claims", [_name, verbs.Json], ShowAsync),
        verbs.Change(
            "set", "Let a machine mount all claims, as root", [_name, _addresses, _host],
            run => run.SendAsync(
                $"PUT claim-machines/{run.Get(_name)}", new ClaimMachineSettings(run.Get(_host) ?? run.Get(_name), run.Get(_addresses))),
            run => $"{run.Get(_name)} may mount claims"),
        verbs.Change(
            "remove", "Refuse a machine, then release its locks in all volumes", [_name],
            run => run.SendAsync($"DELETE claim-machines/{run.Get(_name)}"), run => $"{run.Get(_name)} may not mount claims"),
    };

    private static string AddressesOf(ClaimMachine machine) => string.Join(", ", machine.Addresses.DefaultIfEmpty("being removed"));

    private async Task ShowAsync(Invocation run)
    {
        var machine = (await run.AskAsync<List<ClaimMachine>>($"GET claim-machines")).Find(one => one.Name == run.Get(_name))
            ?? throw OperationException.NotFound("claim machine", run.Get(_name));
        run.PrintFields(machine, ("name", machine.Name), ("host name", machine.HostName), ("addresses", AddressesOf(machine)));
    }
}
