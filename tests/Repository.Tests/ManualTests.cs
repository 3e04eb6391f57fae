namespace Gateway.Repository.Tests;

/// <summary>Every page of the manual can be found, and read in one sitting.</summary>
public sealed class ManualTests
{
    private const int PageLinesMax = 250;
    private const string Contents = "docs/README.md";

    /// <summary>The specifications, and the generated reference, whose length follows from the program.</summary>
    private static readonly string[] MayBeLong =
    [
        "docs/internals/file-system-rows.md", "docs/internals/journal-format.md", "docs/internals/quorum-protocol.md", "docs/reference/commands.md",
    ];

    private static IEnumerable<SourceFile> Pages => SourceTree.All.Where(file => file.IsUnder("docs") && file.HasEnding(".md"));

    [Test]
    public void OnlySpecificationsAreLong()
    {
        var offenders = Pages
            .Where(page => !MayBeLong.Contains(page.Name) && page.Lines.Count > PageLinesMax)
            .Select(page => $"{page} has {page.Lines.Count} lines");

        Assert.That(offenders, Is.Empty);
    }

    /// <summary>The decisions are linked as a folder.</summary>
    [Test]
    public void TheContentsLinkEveryPage()
    {
        var linked = MarkdownLink.TargetsOf(Pages.Single(page => page.Name == Contents).Text).Select(target => "docs/" + target.Split('#')[0]);
        var pages = Pages.Select(page => page.IsUnder("docs/adr") ? "docs/adr" : page.Name);

        Assert.That(pages.Except(linked.Append(Contents)), Is.Empty);
    }
}
