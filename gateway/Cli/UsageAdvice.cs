namespace Gateway.Cli;

/// <summary>How to do what users try with commands that do not exist.</summary>
internal static class UsageAdvice
{
    public const string EarlierVersions = "to read an earlier version, use 'file get PATH --at TIME', or the directory .snapshots on a "
        + "client; 'restore PATH --at TIME' brings it back, and 'snapshot list' and 'deleted' show times";

    /// <summary>For the nouns that have no <c>set</c>.</summary>
    private static readonly Dictionary<string, string> Changing = new()
    {
        ["group"] = "to change its members, use 'group add-member' or 'group remove-member'",
        ["token"] = "a token cannot be changed: remove it and add another",
        ["snapshot"] = "a snapshot cannot be changed: remove it and add another",
        ["node"] = "a node's settings are the options that it is started with",
    };

    /// <param name="noun">Empty at the top level.</param>
    /// <param name="word">The unknown word that follows it.</param>
    /// <returns>Null if there is no advice.</returns>
    public static string? For(string noun, string word) => (noun, word) switch
    {
        ("" or "file" or "history" or "snapshot", "versions") or ("file", "version" or "history" or "log") => EarlierVersions,
        ("history", _) when word.AsSpan().ContainsAny('/', '.') => EarlierVersions,
        _ => Synonyms.MeansSet(word) ? Changing.GetValueOrDefault(noun) : null,
    };

    /// <summary>An example for a command whose first argument is often left out; empty for others.</summary>
    public static string ExampleOf(string path) => path switch
    {
        "quota set" => $". Example: nasgate {path} directory /docs --hard 50G",
        "quota show" or "quota remove" => $". Example: nasgate {path} directory /docs",
        _ => "",
    };
}
