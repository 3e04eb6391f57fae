using System.CommandLine;
using Gateway.Cli;

namespace Gateway.Tests.Cli;

/// <summary>Walks the product's commands.</summary>
internal static class CommandTree
{
    public static RootCommand Root() => Commands.Root(_ => null);

    /// <summary>All commands below one, in the order of the help, with the words that select them.</summary>
    public static IEnumerable<(string Path, Command Command)> Below(Command command) => command.Subcommands.Where(below => !below.Hidden).SelectMany(
        below => Below(below).Select(one => (Path: $"{below.Name} {one.Path}", one.Command)).Prepend((below.Name, below)));

    /// <summary>The commands that do something, unlike those that only group others.</summary>
    public static IEnumerable<(string Path, Command Command)> Runnable() => Below(Root()).Where(one => one.Command.Action is not null);
}
