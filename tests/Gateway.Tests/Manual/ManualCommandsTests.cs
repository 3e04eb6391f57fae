using Gateway.Cli;

namespace Gateway.Tests.Manual;

/// <summary>Every command in the README and the manual is one that the real command line accepts.</summary>
public sealed class ManualCommandsTests
{
    [Test]
    public void Every_command_in_the_manual_parses()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Join(root, "Gateway.sln"))) root = Path.GetDirectoryName(root)!;

        // The reference of commands is generated from the parser, and has usage lines instead of examples.
        var pages = Directory.EnumerateFiles(Path.Join(root, "docs"), "*.md", SearchOption.AllDirectories)
            .Where(page => Path.GetFileName(page) != "commands.md").Append(Path.Join(root, "README.md")).ToList();

        Assert.That(pages.Sum(page => ManualCommands.In(File.ReadAllText(page)).Count()), Is.GreaterThan(100));
        Assert.That(string.Join('\n', pages.SelectMany(page => MistakesIn(File.ReadAllText(page)).Select(mistake => $"{Path.GetRelativePath(root, page)}: {mistake}"))), Is.Empty);
    }

    [TestCase("    nasgate stauts")]
    [TestCase("    ./nasgate up --lisen 0.0.0.0    # a comment")]
    [TestCase("    $ nasgate restore /projects")]
    [TestCase("```sh\necho x | sudo nasgate user add\n```")]
    [TestCase("    docker compose exec gateway1 nasgate verfy")]
    [TestCase("    kubectl -n nasgate exec service/nasgate -- nasgate node ad n4")]
    [TestCase("Run `nasgate volume lst` first.")]
    [TestCase("| `nasgate history on\\|of` |")]
    public void A_wrong_command_is_found(string markdown) => Assert.That(MistakesIn(markdown).Count(), Is.EqualTo(1));

    [TestCase("Run `nasgate restore` first.")]
    [TestCase("    nasgate restore /projects --at '2 hours ago' > report.txt")]
    [TestCase("    dotnet tool install --global nasgate --add-source artifacts/packages")]
    public void Other_text_is_accepted(string markdown) => Assert.That(MistakesIn(markdown), Is.Empty);

    private static IEnumerable<string> MistakesIn(string markdown)
    {
        var root = Commands.Root(_ => null);
        foreach (var (arguments, isComplete) in ManualCommands.In(markdown))
        {
            // With --help, missing arguments are no mistake, but unknown commands and options still are.
            var words = Synonyms.Resolve(root, isComplete ? arguments : [.. arguments, "--help"]);
            if (UsageMistake.Of(root.Parse(words)) is { } mistake) yield return $"nasgate {string.Join(' ', arguments)}: {mistake}";
        }
    }
}
