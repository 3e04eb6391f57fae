namespace Gateway.Administration.Importing;

/// <summary>Rewrites a line in the form of FreeBSD and macOS into that of Linux.</summary>
/// <remarks>There, options hold for the whole line, clients may write, and a line without a client is for all.</remarks>
internal static class BsdExports
{
    private static readonly string[] OwnOptions = ["network", "mask", "maproot", "mapall", "alldirs"];

    /// <summary>False if the line is also valid on Linux. It then gets the Linux defaults, which are at least as strict.</summary>
    public static bool IsMeant(List<string> words) =>
        words is [_, ['/', ..], ..] || OptionsOf(words).Any(one => OwnOptions.Contains(one.Name));

    /// <returns>The paths, the words of the clients, and the options that cannot be kept.</returns>
    public static (List<string> Paths, List<string> Clients, List<string> Lost) Rewrite(List<string> words)
    {
        var (paths, options, lost) = (words.TakeWhile(word => word[0] == '/').ToList(), new List<string> { "rw" }, new List<string>());
        string? network = null, mask = null;
        foreach (var (name, value) in OptionsOf(words))
        {
            if (name == "network") network = value;
            else if (name == "mask") mask = value;
            else if (Translate(name, value) is { } known) options.AddRange(known);
            else lost.Add($"-{name}{(value.Length == 0 ? "" : "=")}{value} cannot be kept");
        }

        var hosts = words.Index().Skip(paths.Count).Where(one => one.Item[0] != '-' && !TakesValue(words[one.Index - 1]))
            .Select(one => one.Item).Concat(network is null ? [] : [mask is null ? network : $"{network}/{mask}"]);
        return (paths, [.. hosts.DefaultIfEmpty("*").Select(host => $"{host}({string.Join(',', options)})")], lost);
    }

    private static bool TakesValue(string word) => word[0] == '-' && word[1..].Split(',')[^1] is "network" or "mask";

    private static IEnumerable<(string Name, string Value)> OptionsOf(List<string> words) =>
        from word in words.Index()
        where word.Item[0] == '-'
        from option in word.Item[1..].Split(',')
        let parts = option.Split('=', 2)
        select (parts[0], parts.Length == 2 ? parts[1]
            : option is "network" or "mask" ? words.ElementAtOrDefault(word.Index + 1) ?? "" : "");

    // The users of the other server are known only by their numbers.
    private static string[]? Translate(string name, string value) => (name, value) switch
    {
        ("ro" or "o", _) => ["ro"],
        ("alldirs" or "quiet", _) => [],
        ("sec", _) => [$"sec={value}"],
        ("maproot", "root" or "0" or "root:wheel" or "0:0") => ["no_root_squash"],
        ("maproot", "nobody") => [],
        ("mapall", "nobody") => ["all_squash"],
        ("maproot" or "mapall", _) when value.Split(':') is [var uid, var gid] && uint.TryParse(uid, out _) && uint.TryParse(gid, out _) =>
            [name == "mapall" ? "all_squash" : "root_squash", $"anonuid={uid}", $"anongid={gid}"],
        _ => null,
    };
}
