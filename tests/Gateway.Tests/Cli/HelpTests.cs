using System.CommandLine;
using System.CommandLine.Parsing;
using Gateway.Cli;

namespace Gateway.Tests.Cli;

public sealed class HelpTests
{
    private readonly RootCommand _root = CommandTree.Root();

    [Test]
    public void The_overview_names_every_command_and_fits_a_terminal_with_the_prompt()
    {
        var lines = HelpOf("").TrimEnd().Split('\n');
        var named = lines.SelectMany(line => line.StartsWith(' ') ? line.Trim().Split(' ')[..1] : line.Split(":  ").Skip(1).SelectMany(names => names.Trim().Split(' ')));

        Assert.That(lines, Has.Length.LessThan(24).And.All.Length.LessThanOrEqualTo(80));
        Assert.That(named, Is.EqualTo(_root.Subcommands.Select(command => command.Name)));
    }

    [Test]
    public void Every_command_with_subcommands_has_examples()
    {
        foreach (var (path, _) in CommandTree.Below(_root).Where(one => one.Command.Subcommands.Count > 0))
            Assert.That(HelpOf(path), Does.Contain("\nCommands:\n").And.Contain("\nExamples:\n"), path);
    }

    [Test]
    public void A_command_shows_only_its_own_examples()
    {
        Assert.That(HelpOf("group add"), Does.Contain("--gid").And.Contain("nasgate group add sales").And.Not.Contain("add-member"));
        Assert.That(HelpOf("group list"), Does.Not.Contain("Examples:"));
    }

    [Test]
    public void Every_example_is_a_whole_command()
    {
        foreach (var (arguments, _) in Examples.All)
            Assert.That(UsageMistake.Of(_root.Parse([.. CommandLineParser.SplitCommandLine(arguments)])), Is.Null, arguments);
    }

    private string HelpOf(string path)
    {
        using var output = new StringWriter();
        var parse = _root.Parse($"{path} --help");
        Assert.That(UsageMistake.Of(parse), Is.Null);
        Assert.That(parse.Invoke(new InvocationConfiguration { Output = output }), Is.Zero);
        return output.ToString();
    }
}
