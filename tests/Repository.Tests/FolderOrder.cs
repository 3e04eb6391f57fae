using System.Text.RegularExpressions;

namespace Gateway.Repository.Tests;

/// <summary>
/// An order of the folders directly below one directory: each may use those before it, and none after it. <see cref="Root"/> stands
/// for the files in the directory itself.
/// </summary>
/// <param name="directory">The path from the root of the repository, such as <c>replication/Owner</c>.</param>
/// <param name="space">The namespace of that directory.</param>
/// <param name="folders">The order, lowest first.</param>
internal sealed partial class FolderOrder(string directory, string space, params string[] folders)
{
    public const string Root = ".";

    public IReadOnlyList<string> Folders => folders;

    /// <summary>The folders that have sources in the repository.</summary>
    public IEnumerable<string> FindFolders() =>
        SourceTree.CSharp.Where(file => file.IsUnder(directory)).Select(file => FolderOf(file.Name)).Distinct();

    /// <summary>Every use in the repository that goes against the order.</summary>
    public IEnumerable<string> FindViolations() =>
        FindViolations(SourceTree.CSharp.Where(file => file.IsUnder(directory)).Select(file => (file.Name, file.Text)));

    /// <summary>Every use in these files that goes against the order, as "file: name".</summary>
    public IEnumerable<string> FindViolations(IEnumerable<(string Name, string Text)> files)
    {
        var sources = files.Select(file => (file.Name, Folder: FolderOf(file.Name), Code: CodeOf(file.Text))).ToList();
        var types = sources.SelectMany(source => Declaration().Matches(source.Code), (source, type) => (source.Folder, type))
            .ToLookup(declared => declared.Folder, declared => declared.type.Groups[1].Value);
        return (
            from source in sources
            from later in folders.SkipWhile(folder => folder != source.Folder).Skip(1)
            from use in later == Root
                ? UsesOfRoot(source.Code, types[Root], types[source.Folder])
                : UsesOf(later, source.Code, types[later])
            select $"{source.Name}: {use}").Distinct();
    }

    // The types of an enclosing namespace need no using directive. A folder's own type of the same name hides them.
    private static IEnumerable<string> UsesOfRoot(string code, IEnumerable<string> ofRoot, IEnumerable<string> own) =>
        SimpleName().Matches(code).Select(name => name.Value).Intersect(ofRoot.Except(own));

    // A sibling is named in full, as in a using directive, or relative to an enclosing namespace: Wire.NodeOutcome.
    private IEnumerable<string> UsesOf(string folder, string code, IEnumerable<string> types) =>
        from name in QualifiedName().Matches(code).Select(name => name.Value)
        let parts = name.Split('.')
        let at = Array.IndexOf(parts, folder)
        where at >= 0 && (at == 0 || $".{space}".EndsWith($".{string.Join('.', parts[..at])}", StringComparison.Ordinal))
        where at > 0 || parts[1..].Intersect(types).Any()
        select name;

    private string FolderOf(string file) => file[(directory.Length + 1)..].Split('/') is [var folder, _, ..] ? folder : Root;

    // Documentation may refer to anything. The holes of an interpolated string are code.
    private static string CodeOf(string text) => CommentOrLiteral().Replace(
        text, found => found.Value[0] == '$' ? string.Join(' ', Hole().Matches(found.Value)) : " ");

    [GeneratedRegex("""//.*|'(?:[^'\\]|\\.)'|\$?"(?:[^"\\\n]|\\.)*"|^namespace .*""", RegexOptions.Multiline)]
    private static partial Regex CommentOrLiteral();

    [GeneratedRegex(@"\{[^{}]*\}")]
    private static partial Regex Hole();

    [GeneratedRegex(@"^(?:public|internal)[a-z ]* (?:class|struct|enum|interface|record|delegate \S+) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*")]
    private static partial Regex SimpleName();

    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*(?:\.[A-Z]\w*)+")]
    private static partial Regex QualifiedName();
}
