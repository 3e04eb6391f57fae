using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary><c>tests/Run/parts.tsv</c> says what <c>./test all</c> runs: what is not on it would never run.</summary>
public sealed partial class PartsTests
{
    private static readonly string[][] Parts =
    [
        .. File.ReadLines(Path.Combine(SourceTree.Root, "tests/Run/parts.tsv"))
            .Where(line => line.Length > 0 && line[0] != '#')
            .Select(line => line.Split('\t')),
    ];

    /// <summary>Fixtures of promises run in <c>./test</c> itself.</summary>
    [Test]
    public void Every_fixture_that_runs_processes_is_a_part()
    {
        var fixtures =
            from file in SourceTree.CSharp
            where file.IsUnder("tests/Lab") || file.IsUnder("tests/Containers")
            let text = string.Join('\n', file.Lines)
            let fixture = Fixture().Match(text)
            where fixture.Success && !fixture.Value.Contains("Promise", StringComparison.Ordinal)
            select fixture.Groups["name"].Value;

        Assert.That(fixtures.Except(Parts.Select(part => part[0])), Is.Empty);
    }

    [Test]
    public void Every_part_has_a_time_and_a_command()
    {
        Assert.That(Parts.Select(part => part.Length), Is.All.EqualTo(5));
        Assert.That(Parts.Select(part => part[0]), Is.Unique);
        Assert.That(Parts.Select(part => int.Parse(part[1], System.Globalization.CultureInfo.InvariantCulture)), Is.All.Positive);
        Assert.That(Parts.SelectMany(part => part[2..4]), Is.All.AnyOf("yes", "-"));
        Assert.That(Parts.Select(part => part[4]), Is.All.Not.Empty);
    }

    /// <summary>Of the gate's 35 minutes, the packages and the build take five. Parts that are not alone run two at a time.</summary>
    [Test]
    public void The_gate_fits_into_its_time() => Assert.That(
        Parts.Where(part => part[3] == "yes").Sum(part => int.Parse(part[1], System.Globalization.CultureInfo.InvariantCulture) / (part[2] == "yes" ? 1 : 2)),
        Is.AtMost(30 * 60));

    [GeneratedRegex(@"\[TestFixture[^\n]*\]\n(\[[^\n]*\]\n)*public sealed class (?<name>\w+)")]
    private static partial Regex Fixture();
}
