using System.CommandLine;
using System.Net;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations.Addresses;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>address</c>.</summary>
internal sealed class AddressCommands(Verbs verbs)
{
    private readonly Argument<string> _new = Verbs.Argument("IP[/PREFIX]", "an unused address in a network of the gateways");
    private readonly Argument<string> _known = Verbs.Argument("IP", "the address");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "do not ask for confirmation if clients use it");

    private readonly Option<string> _volume =
        Verbs.Option<string>("--volume", "give the address to this volume alone, instead of to the cluster", "NAME");

    private readonly Option<string> _device =
        Verbs.Option<string>("--device", "the network device to prefer, if several are in the address's network", "NAME");

    public Command Address() => new("address", "Manage the addresses that clients mount, which move between gateways")
    {
        verbs.Make("add", "Add an address for the cluster, or for one volume", [_new, _volume, _device, verbs.Json], AddAsync),
        verbs.Make("list", "List the addresses, and the gateway that has each", [verbs.Json], ListAsync),
        verbs.Make("show", "Show an address, and its device on each gateway", [_known, verbs.Json], ShowAsync),
        verbs.Make("remove", "Remove an address", [_known, _yes, verbs.Json], RemoveAsync),
    };

    private static IEnumerable<string> ProblemsOf(AddressReport address) => address.Gateways
        .Where(gateway => gateway.Problem is not null)
        .Select(gateway => $"{gateway.Name} cannot hold {address.Address}: {gateway.Problem}");

    private static string KindOf(AddressReport address) => address.IsOption ? "--address" : address.Volume is null ? "cluster" : "volume";

    private static AddressAtGateway? HolderOf(AddressReport address) =>
        address.Gateways.FirstOrDefault(gateway => gateway.Name == address.Gateway);

    private static async Task ListAsync(Invocation run)
    {
        var all = await run.AskAsync<Gathered<AddressReport>>($"GET addresses");
        run.Print(all, "address,for,gateway,device,connections,volumes", all.Items.Select(address => (object?[])
        [
            address.Address, KindOf(address), address.Gateway ?? "none", HolderOf(address)?.Device, address.Connections,
            string.Join(", ", address.Volumes),
        ]));
        foreach (var problem in all.Items.SelectMany(ProblemsOf)) Console.Error.WriteLine(PlainText.Of($"nasgate: {problem}"));
        Invocation.WarnOfUnreachable(all.Silent);
    }

    private static IEnumerable<string> Describe(Invocation run, AddressReport added)
    {
        yield return HolderOf(added) is { } holder
            ? $"Added {added.Address}. It is on {holder.Device} of {(added.Gateways.Count > 1 ? holder.Name : "the gateway")} now."
            : $"Added {added.Address}. No gateway has it yet; see {run.FormatCommand("address list")}";
        foreach (var problem in ProblemsOf(added)) yield return $"Warning: {problem}";
        if (added.Volumes is not [var first, ..]) yield break;

        var mounts = run.FormatCommand($"volume mounts {first}");
        yield return $"Clients mount {string.Join(", ", added.Volumes)} there. For the commands: {mounts}";
        yield return "Clients that have mounted another address must mount this one to follow a move or a failover.";
    }

    private async Task AddAsync(Invocation run)
    {
        var added = await run.AskAsync<AddressReport>($"POST addresses", new NewAddress(run.Get(_new), run.Get(_volume), run.Get(_device)));
        run.Report(added, Describe(run, added));
    }

    private async Task ShowAsync(Invocation run)
    {
        var (name, all) = ($"{ReadKnown(run)}", await run.AskAsync<Gathered<AddressReport>>($"GET addresses"));
        var address = all.Items.FirstOrDefault(one => one.Address == name) ?? throw OperationException.NotFound("address", name);
        run.PrintFields(
            address,
            [
                ("address", name), ("for", KindOf(address)), ("volumes", string.Join(", ", address.Volumes)), ("gateway", address.Gateway),
                ("connections", address.Connections),
                .. address.Gateways.Select(one => ($"at {one.Name}", (object?)(one.Problem ?? $"{one.Device}, in {one.Network}"))),
            ]);
        Invocation.WarnOfUnreachable(all.Silent);
    }

    private IPAddress ReadKnown(Invocation run) => AddressOperations.Parse(run.Get(_known).Split('/')[0]);

    private async Task RemoveAsync(Invocation run)
    {
        var (address, isConfirmed) = (ReadKnown(run), run.Get(_yes));
        if (!isConfirmed && AddressRoutes.DescribeUse(await run.AskAsync<Gathered<AddressReport>>($"GET addresses"), address) is { } use)
        {
            isConfirmed =
                Consent.Ask($"{use}. Its clients will hang until they mount another address. Remove it?", run.Input, Console.Error);
            if (!isConfirmed) throw new SettingException("nothing was changed; --yes removes it without asking", ErrorCode.Conflict);
        }

        await run.SendAsync($"DELETE addresses/{address}?confirmed={isConfirmed}");
        run.Report(new { Done = true }, $"Removed {address}.");
    }
}
