using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Trees;

namespace Gateway.Tests.FileSystem.History;

/// <summary>Paths that lead into history at one of their names.</summary>
[TestFixture]
public sealed class HistoryPathTests : HistoryFixture
{
    private const string Token = "@GMT-2026.12.18-14.05.00";

    [TestCase("a/b", false)]
    [TestCase(".snapshot/b", false)]
    [TestCase("@GMT/b", false)]
    [TestCase("2026-12-18/b", false)]
    [TestCase("a/.Snapshots", true)]
    [TestCase("a/" + Token, true)]
    public void Few_paths_are_looked_at(string path, bool isMeant) => Assert.That(HistoryPath.IsMeant(Names(path)), Is.EqualTo(isMeant));

    /// <summary>A client that continues from a link itself must send the time again if it is after the link.</summary>
    [TestCase("TIME/link/a", 1, 1)]
    [TestCase("link/TIME/a", 1, 2)]
    [TestCase("link/a/TIME", 1, 2)]
    [TestCase("link/TIME", 0, 1)]
    [TestCase("TIME/link", 0, 0)]
    [TestCase(".snapshots/NAME/link/a", 1, 1)]
    public async Task Names_behind_a_link_are_counted_with_the_time(string path, int left, int expected)
    {
        var now = Later();
        var names = Names(path.Replace("TIME", TimeName.FormatToken(now)).Replace("NAME", TimeName.Format(now)));
        var found = await new HistoryPath(Tree, Tree.Root, names, new SecurityToken(Root, Tree.Sids), followsLinks: false).FindAsync(makes: false, default);
        Assert.That(found.Place!.CountLeft(left), Is.EqualTo(expected));
    }

    private static ReadOnlyMemory<byte>[] Names(string path) => [.. path.Split('/').Select(name => (ReadOnlyMemory<byte>)Bytes(name))];
}
