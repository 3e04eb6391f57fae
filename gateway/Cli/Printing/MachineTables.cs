using Gateway.Cluster.Reports;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints the machines as text.</summary>
internal static class MachineTables
{
    public static void Write(IAnsiConsole console, MachineList list)
    {
        if (list.Machines.Count > 0)
        {
            console.Write(TextTable.Filled("machine,state,address,role,etcd,serves,copies", list.Machines.Select(machine => new object[]
            {
                machine.Name, StateOf(machine), machine.Address, machine.Role, machine.Etcd, string.Join(", ", machine.Serves),
                string.Join(", ", machine.Copies.CountBy(copy => copy.State).Select(same => $"{same.Value} {Describe(same.Key)}")),
            })));
            console.WriteLine();
        }

        WriteSummary(console, list);
    }

    public static void WriteSummary(IAnsiConsole console, MachineList list)
    {
        foreach (var machine in list.Machines.Where(machine => machine.Waits.Length > 0))
            console.WriteLine(PlainText.Of($"{machine.Name} is {machine.State}: {machine.Waits}"));
        var problems = list.Machines.Select(machine => machine.Problem);
        foreach (var problem in problems.Where(problem => !list.Summary.Contains(problem, StringComparison.Ordinal)))
            console.WriteLine(PlainText.Of(problem));
        console.WriteLine(PlainText.Of(list.Summary));
    }

    private static string StateOf(MachineReport machine) => (machine.IsUp ? "up" : "offline")
        + (machine.State != "member" ? $", {machine.State}" : machine.IsInMaintenance ? ", maintenance" : "");

    private static string Describe(string state) => state == "caughtUp" ? "caught up" : state;
}
