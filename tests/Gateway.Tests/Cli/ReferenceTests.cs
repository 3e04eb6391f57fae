using System.CommandLine;
using System.Text.RegularExpressions;
using Gateway.Cli;
using Gateway.Settings;
using Gateway.Tests.Administration.Api;

namespace Gateway.Tests.Cli;

/// <summary>Generates the marked part of commands.md and settings.md from the command tree.</summary>
public sealed partial class ReferenceTests
{
    private const string Regenerate = "UPDATE_REFERENCE=1 ./test unit ReferenceTests";
    private const string Begin = $"<!-- Generated from the help texts by: {Regenerate} -->\n";
    private const string End = "<!-- End of the generated part. -->\n";

    /// <summary>The commands that begin a section.</summary>
    private static readonly Dictionary<string, string> Headings = Commands.Groups(_ => null).ToDictionary(group => group.Commands[0].Name, group => group.Title);

    [Test]
    public void The_page_of_commands_is_current() => Compare("commands.md", DescribeCommands().Concat(DescribeAliases()));

    [Test]
    public void The_page_of_settings_is_current() => Compare("settings.md", DescribeSettings());

    private static void Compare(string name, IEnumerable<string> lines)
    {
        var file = ApiFixture.InRepository($"docs/reference/{name}");
        var page = File.ReadAllText(file);
        var (begin, end) = (page.IndexOf(Begin, StringComparison.Ordinal), page.IndexOf(End, StringComparison.Ordinal));
        Assert.That(begin, Is.InRange(0, end), $"{name} has lost the marks of its generated part");

        var current = $"{page[..begin]}{Begin}{string.Join('\n', lines)}\n\n{page[end..]}";
        if (Environment.GetEnvironmentVariable("UPDATE_REFERENCE") == "1") File.WriteAllText(file, current);
        Assert.That(File.ReadAllText(file), Is.EqualTo(current), $"{name} is stale; run: {Regenerate}");
    }

    private static IEnumerable<string> DescribeCommands()
    {
        foreach (var (path, command) in CommandTree.Below(CommandTree.Root()))
        {
            if (Headings.TryGetValue(path, out var heading)) yield return $"\n## {heading}\n\n| command | what it does | arguments and options |\n|---|---|---|";
            if (command.Action is null) continue;

            var usage = command.Arguments.Select(argument => argument.Arity.MinimumNumberOfValues == 0 ? $"[{argument.Name}]" : argument.Name);
            yield return Row($"`{string.Join(' ', usage.Prepend(path))}`", Text(command.Description), string.Join("<br>", DescribeParameters(command)));
        }
    }

    private static IEnumerable<string> DescribeParameters(Command command)
    {
        var hasSettings = command is StartingCommand { Arguments.Count: 0 } && command.Parents.OfType<RootCommand>().Any();
        if (hasSettings || command.Name == "check") return [$"the [settings](settings.md) of `{command.Name.Replace("check", "up")}`"];

        var common = new CommonSettings();
        var shared = common.PlaceOptions.Append(common.Json).Select(option => option.Description).ToList();
        var arguments = command.Arguments.Select(argument => $"`{argument.Name}`: {Text(argument.Description)}{DefaultOf(argument)}");
        var options = command.Options.Where(option => !shared.Contains(option.Description)).Select(option =>
            $"`{Usage(option)}`{(option.Required ? " (required)" : "")}: {Text(option.Description)}{DefaultOf(option)}");
        return arguments.Concat(options);
    }

    private static IEnumerable<string> DescribeAliases() =>
    [
        "\n## Aliases\n\n| alias | command |\n|---|---|",
        .. Synonyms.Aliases.GroupBy(alias => $"{alias.Key.Split(' ')[0]} {alias.Value}", alias => $"`{alias.Key}`")
            .Select(same => Row(string.Join(", ", same), $"`{same.Key}`")),
    ];

    private static IEnumerable<string> DescribeSettings()
    {
        var rows =
            from command in CommandTree.Root().Subcommands.OfType<StartingCommand>()
            from option in command.Options.OfType<SettingOption>()
            let standard = option.DefaultText ?? (option.HelpName == "true|false" ? "off" : "none")
            group $"`{command.Name}`" by Row($"`{Usage(option)}`", Text(standard), Text(option.Meaning));
        foreach (var section in rows.GroupBy(row => string.Join(", ", row), row => row.Key).OrderByDescending(same => same.Key.Count(',')))
        {
            yield return $"\n## Settings of {section.Key}\n\n| setting | default | meaning |\n|---|---|---|";
            foreach (var row in section) yield return row;
        }
    }

    private static string Usage(Option option) => option.HelpName is null or "true|false" ? option.Name : $"{option.Name} {option.HelpName}";

    private static string DefaultOf(Argument argument) => argument.HasDefaultValue ? $" [default: {argument.GetDefaultValue()}]" : "";

    private static string DefaultOf(Option option) =>
        option.HasDefaultValue && option.GetDefaultValue() is string or int ? $" [default: {option.GetDefaultValue()}]" : "";

    private static string Row(params string[] cells) => $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|")))} |";

    private static string Text(string? help) => Literal().Replace(help ?? "", "`$0`");

    /// <summary>Options, paths and URLs.</summary>
    [GeneratedRegex(@"(?<![\w/])(--[a-z][a-z-]*|s3://[\w/]+|(DIR|~)?/[\w./]*\w|(etcd=)?https://[\w:,…]+)")]
    private static partial Regex Literal();
}
