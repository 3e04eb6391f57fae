using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>The list of deletions names code and tests that exist.</summary>
public sealed partial class DeletionsTests
{
    /// <summary>The cells of the rows that have a proof and a wrong rule.</summary>
    private static readonly string[][] Rows =
    [
        .. SourceTree.All.Single(file => file.Name == "docs/internals/deletions.md").Lines
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells.Length == 6 && cells[2].StartsWith('`')),
    ];

    private static readonly ILookup<string, SourceFile> Types = SourceTree.CSharp
        .SelectMany(file => Declaration().Matches(file.Text), (file, type) => (Name: type.Groups[1].Value, File: file))
        .ToLookup(type => type.Name, type => type.File);

    [Test]
    public void EveryDeletionHasATest()
    {
        Assert.That(Rows, Has.Length.GreaterThan(30));
        Assert.That(Rows.Where(cells => !Member().IsMatch(cells[4])).Select(cells => cells[1]), Is.Empty);
    }

    [Test]
    public void TheCodeExists() => Assert.That(
        Rows.SelectMany(cells => cells[2].Split(", ")).Select(name => name.Trim('`')).Where(name => !Types.Contains(name)), Is.Empty);

    [Test]
    public void TheTestsAndWrongRulesExist()
    {
        var unknown =
            from cells in Rows
            from Match member in Member().Matches(cells[4])
            where !Types[member.Groups[1].Value].Any(file => Regex.IsMatch(file.Text, $@"\b{member.Groups[2].Value}\b"))
            select member.Value;

        Assert.That(unknown, Is.Empty);
    }

    [GeneratedRegex(@"\b(?:class|enum|struct|record(?! struct)) (\w+)")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"`(\w+)\.(\w+)`")]
    private static partial Regex Member();
}
