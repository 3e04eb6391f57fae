using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>A newcomer finds every folder explained and every link alive.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string[] Sources = ["gateway", "replication", "protocol", "tests"];

    [GeneratedRegex("`([A-Z][A-Za-z0-9]+)`")]
    private static partial Regex TypeName { get; }

    // Unit suites mirror the sources: their names say all.
    private static IEnumerable<string> SourceFolders =>
        SourceTree.CSharp
            .Select(file => file.Name.Split('/'))
            .Where(parts => parts.Length > 2 && Sources.Contains(parts[0]))
            .Select(parts => parts[1])
            .Where(folder => !folder.EndsWith(".Tests", StringComparison.Ordinal))
            .Distinct();

    [Test]
    public void EverySourceFolderIsDescribed()
    {
        var page = Path.Combine(SourceTree.Root, "docs/internals/folders.md");
        Assert.That(page, Does.Exist);
        var text = File.ReadAllText(page);
        var missing = SourceFolders.Where(folder => !text.Contains($"`{folder}`", StringComparison.Ordinal));

        Assert.That(missing, Is.Empty);
    }

    // Readers look for a type in the file of its name.
    [Test]
    public void ArchitectureNamesTypesThatExist()
    {
        var text = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/internals/architecture.md"));
        var paths = text[text.IndexOf("## Paths", StringComparison.Ordinal)..text.IndexOf("## What a failure does", StringComparison.Ordinal)];
        var files = SourceTree.CSharp.Select(file => Path.GetFileNameWithoutExtension(file.Name)).ToHashSet();
        var named = TypeName.Matches(paths).Select(match => match.Groups[1].Value).Distinct().ToList();

        Assert.That(named, Is.Not.Empty);
        Assert.That(named.Where(type => !files.Contains(type)), Is.Empty);
    }

    [TestCase("README.md")]
    [TestCase("LICENSE")]
    [TestCase("CONTRIBUTING.md")]
    [TestCase("CHANGELOG.md")]
    [TestCase("docs/reference/glossary.md")]
    public void RepositoryHas(string name) => Assert.That(Path.Combine(SourceTree.Root, name), Does.Exist);

    [Test]
    public void RelativeLinksLeadSomewhere()
    {
        var dead =
            from file in SourceTree.All
            where file.HasEnding(".md")
            from target in MarkdownLink.TargetsOf(file.Text)
            where !target.Contains("://", StringComparison.Ordinal) && !LeadsSomewhere(file, target)
            select $"{file}: {target}";

        Assert.That(dead, Is.Empty);
    }

    [Test]
    public void ReadmeOpensWithTheTwoCommandsAndTheMountLine()
    {
        var opening = string.Join('\n', File.ReadLines(Path.Combine(SourceTree.Root, "README.md")).Take(40));

        Assert.That(opening, Does.Contain("./nasgate up"));
        Assert.That(opening, Does.Contain("./test"));
        Assert.That(opening, Does.Contain("mount -t nfs"));
    }

    private static bool LeadsSomewhere(SourceFile file, string target)
    {
        var parts = target.Split('#');
        var path = parts[0].Length == 0
            ? Path.Combine(SourceTree.Root, file.Name)
            : Path.Combine(SourceTree.Root, Path.GetDirectoryName(file.Name)!, parts[0]);
        if (parts.Length == 1) return File.Exists(path) || Directory.Exists(path);
        return File.Exists(path) && new MarkdownPage(File.ReadAllText(path)).Anchors.Contains(parts[1]);
    }
}
