using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Gateway.Cli;

/// <summary>Prints an overview that fits one screen, or the help of a command with its examples.</summary>
/// <param name="groups">The commands of the first are described, and the others only named.</param>
internal sealed class Help(IReadOnlyList<CommandGroup> groups) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        if (command is not RootCommand) new HelpAction().Invoke(parseResult);
        var lines = command is RootCommand ? Overview(command) : ExamplesOf(command);
        foreach (var line in lines) parseResult.InvocationConfiguration.Output.WriteLine(line);
        return ExitCode.Success;
    }

    private static string PathOf(Command command) =>
        command.Parents.First() is Command above and not RootCommand ? $"{PathOf(above)} {command.Name}" : command.Name;

    private static List<string> ExamplesOf(Command command) => Examples.Of(PathOf(command)) is [_, ..] examples
        ? ["Examples:", .. examples.SelectMany(one => new[] { $"  # {one.Purpose}", $"  nasgate {one.Arguments}" })]
        : [];

    private List<string> Overview(Command root) =>
    [
        root.Description!,
        "Usage: nasgate COMMAND [options], or nasgate --version",
        "",
        $"{groups[0].Title}:",
        .. groups[0].Commands.Select(command => $"  {command.Name,-12}{command.Description}"),
        "",
        .. groups.Skip(1).Select(group => $"{group.Title + ":",-14}{string.Join(' ', group.Commands.Select(command => command.Name))}"),
        "",
        "'nasgate COMMAND --help' shows its options and examples.",
    ];
}
