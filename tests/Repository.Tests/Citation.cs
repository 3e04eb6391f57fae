using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>
/// References in prose and comments to the documents of this repository: <c>failover.md</c>,
/// <c>quorum-protocol.md §6.2</c>, <c>I6</c> of the same page, <c>ADR 22</c>.
/// </summary>
internal static partial class Citation
{
    private static readonly Dictionary<string, MarkdownPage> Pages = SourceTree.All
        .Where(file => file.HasEnding(".md"))
        .ToDictionary(file => file.Name, file => new MarkdownPage(file.Text), StringComparer.Ordinal);

    /// <summary>Those that lead nowhere, each with the reason.</summary>
    /// <param name="text">Of a file.</param>
    /// <param name="folder">Where the file is, from the root: a page beside it or of the manual may be cited by its name alone.</param>
    public static IEnumerable<string> DeadIn(string text, string folder = "")
    {
        foreach (Match cited in Document().Matches(text))
        {
            if (cited.Groups["stray"].Success) yield return $"{cited}: name the document before it, on the same line";
            if (!cited.Groups["page"].Success) continue;

            var page = Find(cited.Groups["page"].Value, folder);
            if (page is null) yield return $"{cited}: no such page";
            foreach (Capture section in cited.Groups["section"].Captures)
                if (page?.Sections.Contains(section.Value) == false) yield return $"{cited}: no heading has the number {section}";
        }

        foreach (Match decision in Decision().Matches(text))
            if (!HasDecision(decision.Groups["number"].Value)) yield return $"{decision}: no such decision";
    }

    /// <summary>Numbers of invariants that the quorum protocol does not have.</summary>
    public static IEnumerable<string> UnknownInvariantsIn(string text) =>
        from Match cited in Invariant().Matches(text)
        where !Pages["docs/internals/quorum-protocol.md"].Invariants.Contains(cited.Value)
        select $"{cited}: quorum-protocol.md has no such invariant";

    private static MarkdownPage? Find(string name, string folder)
    {
        string[] places = [folder, "", "docs", "docs/start", "docs/use", "docs/operate", "docs/reference", "docs/internals"];
        return places
            .Select(place => SourceTree.RelativePath(Path.GetFullPath(Path.Combine(SourceTree.Root, place, name))))
            .Select(Pages.GetValueOrDefault)
            .FirstOrDefault(page => page is not null);
    }

    private static bool HasDecision(string number) =>
        Pages.Keys.Any(name => name.StartsWith($"docs/adr/{number.PadLeft(4, '0')}-", StringComparison.Ordinal));

    // Published documents are known by the form of their names. The text of a Markdown link may be a section alone.
    [GeneratedRegex(
        """
        (?<![\w./:-]) (?: (?<page> [\w./-]+\.md ) \b `? | RFC\ \d+ | MS-[A-Z0-9]+ | XNFS )
        (?: (?: , | \ and | \ to )? \ § (?<section> \d+ (?: \.\d+ )* ) )*
        | (?<! \[ ) (?<stray> § (?: [\d.]*\d )? )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Document();

    [GeneratedRegex(@"\bADR (?<number>\d+)\b")]
    private static partial Regex Decision();

    // With a dollar sign in front it is the name of an index of NTFS.
    [GeneratedRegex(@"(?<!\$)\bI\d{1,2}\b")]
    private static partial Regex Invariant();
}
