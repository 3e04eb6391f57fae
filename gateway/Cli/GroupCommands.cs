using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Operations;

namespace Gateway.Cli;

/// <summary>The commands under <c>group</c>.</summary>
internal static class GroupCommands
{
    public static Command Group(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "the group's name");
        var gid = Verbs.Option<uint?>("--gid", "number over NFS; one that no group has had when absent");
        return new Command("group", "Name groups; user set --groups makes people members")
        {
            verbs.Make("list", "List the groups", [verbs.Json], run =>
                run.ListAsync<GroupReport>($"GET groups", "name,gid,members", one => [one.Name, one.Gid, string.Join(", ", one.Members)])),
            verbs.Make("add", "Add a group", [name, gid, verbs.Json], async run =>
            {
                await run.SendAsync($"POST groups", new NewGroup(run.Get(name), run.Get(gid)));
                var group = (await run.AskAsync<List<GroupReport>>($"GET groups")).Find(one => one.Name == run.Get(name))
                    ?? throw new StartException("somebody else has removed the group meanwhile");
                run.Report(group, $"added {group.Name}, gid {group.Gid}");
            }),
            verbs.Change("remove", "Remove a group without members", [name], run => run.SendAsync($"DELETE groups/{run.Get(name)}")),
        };
    }
}
