using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;

namespace Gateway.Cli.Deployment;

/// <summary>The commands <c>node list</c> and <c>node show</c>. A node has one entry for each volume that it belongs to.</summary>
internal sealed class NodeReports(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the node's name");
    private readonly Option<string> _volume = Verbs.Option<string>("--volume", "only this volume", "NAME");

    public Command List() => verbs.Make("list", "List the nodes of each volume", [_volume, verbs.Json], async run =>
    {
        var members = await ListAsync(run);
        run.Print(members, "node,volume,role,state,address,free", members.Select(Row));
    });

    public Command Show() => verbs.Make("show", "Show a node's state in each of its volumes", [_name, _volume, verbs.Json], async run =>
    {
        var members = (await ListAsync(run)).FindAll(member => member.Node.Id == run.Get(_name));
        if (members.Count == 0) throw new OperationException(ErrorCode.NotFound, $"node '{run.Get(_name)}' is not a member of a volume");

        run.PrintFields(members, [("name", run.Get(_name)), .. members.SelectMany(Fields)]);
    });

    private static object?[] Row(Member one) =>
        [one.Node.Id, one.Volume, one.Node.Role, one.Node.State, one.Node.Address, StatusTables.Size(one.Node.AvailableBytes)];

    private static (string, object?)[] Fields(Member one) =>
    [
        ("volume", one.Volume), ("  address", one.Node.Address), ("  role", one.Node.Role),
        ("  state", one.Node.Problem.Length == 0 ? one.Node.State : $"{one.Node.State} ({one.Node.Problem})"),
        ("  free", StatusTables.Size(one.Node.AvailableBytes)), ("  owed slices", one.Node.OwedSlices),
        ("  damage", $"{one.Node.DamageFound} found, {one.Node.DamageRepaired} repaired"),
        ("  last scrub", one.Node.ScrubbedAt is { } at ? $"{at:u}" : one.Node.ScrubBeganAt is null ? "unknown" : "not finished yet"),
    ];

    private async Task<List<Member>> ListAsync(Invocation run)
    {
        var volumes = run.Get(_volume) is { } name
            ? [await run.AskAsync<VolumeReport>($"GET volumes/{name}")]
            : await run.AskAsync<List<VolumeReport>>($"GET volumes");
        var members = volumes.SelectMany(volume => volume.Nodes, (volume, node) => new Member(volume.Name, node));
        return [.. members.OrderBy(member => member.Node.Id, StringComparer.Ordinal)];
    }

    private sealed record Member(string Volume, NodeReport Node);
}
