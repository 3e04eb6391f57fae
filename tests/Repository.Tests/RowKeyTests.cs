using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>The store and the file system keep their rows in one key space. Each has one table of keys.</summary>
public sealed partial class RowKeyTests
{
    private static readonly SourceFile StoreTable = SourceTree.CSharp.Single(file => file.Name == "replication/Rows/StoreKeys.cs");

    private static readonly SourceFile FileTable =
        SourceTree.CSharp.Single(file => file.IsUnder("gateway/FileSystem") && file.HasEnding("/RowKeys.cs"));

    private static readonly Kind[] Kinds =
    [
        .. from Match key in StoreKey().Matches(StoreTable.Text) select new Kind(key.Groups[1].Value, $"\0{key.Groups[2]}", IsPrefix: true),
        .. from Match key in FilePrefix().Matches(FileTable.Text) select new Kind(key.Groups[1].Value, key.Groups[2].Value, IsPrefix: true),
        .. from Match key in FileKey().Matches(FileTable.Text) select new Kind(key.Groups[1].Value, key.Groups[2].Value, IsPrefix: false),
    ];

    /// <summary>A key in another notation would escape the other tests.</summary>
    [Test]
    public void EveryKeyOfTheTablesIsRead()
    {
        Assert.That(StoreTable.Text, Does.Contain("const byte Prefix = 0;"));
        Assert.That(Kinds, Has.Length.EqualTo(KeyDeclaration().Count(StoreTable.Text + FileTable.Text)).And.Length.GreaterThan(40));
    }

    [Test]
    public void NoTwoKindsCollide()
    {
        var collisions =
            from one in Kinds
            from other in Kinds
            where !ReferenceEquals(one, other)
            where one.IsPrefix ? other.Key.StartsWith(one.Key, StringComparison.Ordinal) : other.Key == one.Key
            select $"{one.Name} and {other.Name}";

        Assert.That(collisions, Is.Empty);
    }

    [Test]
    public void DocumentationHasALineForEachKind()
    {
        var lines = SourceTree.All.Single(file => file.Name == "docs/internals/file-system-rows.md").Lines;
        var missing =
            from kind in Kinds
            let start = kind.Key[0] == '\0' ? $"| 0, `{kind.Key[1..]}`" : $"| `{kind.Key}`"
            where !lines.Any(line => line.StartsWith(start, StringComparison.Ordinal))
            select $"{kind.Name}: {start}";

        Assert.That(missing, Is.Empty);
    }

    /// <summary>The catalog of a backup is in rows of its own.</summary>
    [Test]
    public void OnlyItsTableHasKeyLettersOfTheStore() => Assert.That(
        SourceTree.CSharp.Where(file => file.IsUnder("replication") && KeyLiteral().IsMatch(file.Text)).Select(file => file.Name),
        Is.EquivalentTo([StoreTable.Name, "replication/Backups/CatalogRows.cs"]));

    [GeneratedRegex(@"(\w+) => \[Prefix, \(byte\)'(.)'\];")]
    private static partial Regex StoreKey();

    [GeneratedRegex(@"(\w+) = \(byte\)'(.)';")]
    private static partial Regex FilePrefix();

    [GeneratedRegex(@"(\w+) => ""([^""\\]+)""u8;")]
    private static partial Regex FileKey();

    [GeneratedRegex(@"public const byte |public static ReadOnlySpan<byte> \w+ => ")]
    private static partial Regex KeyDeclaration();

    [GeneratedRegex(@"\(byte\)'[A-Za-z]'|""\\0")]
    private static partial Regex KeyLiteral();

    /// <param name="IsPrefix">More may follow the key. Otherwise the kind has just this one row.</param>
    private sealed record Kind(string Name, string Key, bool IsPrefix);
}
