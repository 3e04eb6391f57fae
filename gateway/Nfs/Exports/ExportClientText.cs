using System.Globalization;
using System.Text.RegularExpressions;

namespace Gateway.Nfs.Exports;

/// <summary>
/// The single parser of an export's clients, for commands, the API and the configuration file: <c>NET,OPTION,…</c>, or <c>NET(OPTION,…)</c>
/// as in exports(5).
/// </summary>
internal static partial class ExportClientText
{
    public const string Options = "ro, rw, root_squash, no_root_squash, all_squash, secure, insecure, anonuid=N, anongid=N";

    private static readonly ExportClientOptions Plain = new();

    /// <summary>The defaults of exports(5). A line that is copied from there must not allow more here than it did.</summary>
    private static readonly ExportClientOptions Classic = new() { ReadOnly = true, Squash = Squash.Root, PrivilegedPortsOnly = true };

    /// <summary>Options of exports(5) that request what always holds here, or something weaker.</summary>
    private static readonly string[] Implied =
        ["sync", "async", "wdelay", "no_wdelay", "no_subtree_check", "hide", "nohide", "crossmnt", "sec=sys", "no_all_squash"];

    private static readonly (string One, string Other)[] Opposites =
        [("ro", "rw"), ("secure", "insecure"), ("root_squash", "no_root_squash"), ("all_squash", "no_all_squash")];

    /// <summary>Reads one client, or several with spaces between them. Each gets an address or a network in its canonical form.</summary>
    /// <exception cref="ExportException">The message gives the correct form.</exception>
    public static IReadOnlyList<ExportClientOptions> Read(string text) => Read(Plain with { Match = text });

    /// <summary>The same for a rule in JSON. Its options are either in its fields or in the text of its match.</summary>
    /// <inheritdoc cref="Read(string)"/>
    public static IReadOnlyList<ExportClientOptions> Read(ExportClientOptions written)
    {
        if (written.Match.AsSpan().ContainsAny(',', '(') && written with { Match = "" } != Plain)
            throw new ExportException($"'{written.Match}' has options both inline and in separate fields; use only one form");

        var words = Spaces().Split(SpacesInList().Replace(written.Match.Trim(), ""));
        return [.. words.SelectMany(word => ReadWord(word, written))];
    }

    /// <summary>The text that <see cref="Read(string)"/> turns into the same rule.</summary>
    public static string Format(ExportClientOptions client) => string.Join(',', OptionsOf(client).Prepend(client.Match));

    /// <summary>The options that differ from those of a bare address.</summary>
    public static IEnumerable<string> OptionsOf(ExportClientOptions client)
    {
        if (client.ReadOnly) yield return "ro";
        if (client.Squash != Squash.None) yield return client.Squash == Squash.All ? "all_squash" : "root_squash";
        if (client.PrivilegedPortsOnly) yield return "secure";
        if (client.AnonymousUserId != Plain.AnonymousUserId) yield return $"anonuid={client.AnonymousUserId}";
        if (client.AnonymousGroupId != Plain.AnonymousGroupId) yield return $"anongid={client.AnonymousGroupId}";
    }

    private static IEnumerable<ExportClientOptions> ReadWord(string word, ExportClientOptions client)
    {
        var parts = word.Split(',', 2);
        if (word.Split('(') is [var host, [.. var list, ')']]) (parts, client) = ([host, list], Classic);
        if (parts[0].Length == 0)
            throw new ExportException($"'{word}' has no address; write the address or network first, with no space before its options");
        if (Opposites.Any(pair => pair.One == parts[0] || pair.Other == parts[0]))
            throw new ExportException($"'{parts[0]}' is an option and must follow a client: write 10.0.0.7,{parts[0]}");

        var options = parts is [_, var all] ? all.Split(',', StringSplitOptions.RemoveEmptyEntries) : [];
        foreach (var (one, other) in Opposites)
        {
            if (options.Contains(one) && options.Contains(other)) throw new ExportException($"'{word}' has both {one} and {other}");
        }

        // all_squash includes root, whatever the root squash option says.
        client = options.OrderBy(option => option == "all_squash").Aggregate(client, WithOption);
        string[] matches = parts[0].Equals("localhost", StringComparison.OrdinalIgnoreCase) ? ["127.0.0.1", "::1"] : [parts[0]];
        return matches.Select(match => client with { Match = AddressRange.Parse(match).ToString() });
    }

    private static ExportClientOptions WithOption(ExportClientOptions client, string option) => option switch
    {
        "ro" or "rw" => client with { ReadOnly = option == "ro" },
        "secure" or "insecure" => client with { PrivilegedPortsOnly = option == "secure" },
        "root_squash" => client with { Squash = Squash.Root },
        "no_root_squash" => client with { Squash = Squash.None },
        "all_squash" => client with { Squash = Squash.All },
        _ => Implied.Contains(option) ? client : WithValue(client, option),
    };

    private static ExportClientOptions WithValue(ExportClientOptions client, string option) => option.Split('=')[0] switch
    {
        "anonuid" => client with { AnonymousUserId = IdIn(option) },
        "anongid" => client with { AnonymousGroupId = IdIn(option) },
        "fsid" => client,
        "sec" or "xprtsec" => throw new ExportException($"'{option}' applies to a whole export here; use --security and --tls"),
        "subtree_check" => throw new ExportException("'subtree_check' is not supported; remove it"),
        _ when AddressRange.TryParse(option, out _) =>
            throw new ExportException($"'{option}' is a client, not an option; separate clients with a space, not with a comma"),
        _ => throw new ExportException($"'{option}' is not a valid client option; valid options are {Options}"),
    };

    private static uint IdIn(string option) =>
        option.Split('=') is [_, var number] && uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw new ExportException($"'{option}' needs a number, such as {option.Split('=')[0]}=65534");

    [GeneratedRegex(@"\s+", RegexOptions.CultureInvariant)]
    private static partial Regex Spaces();

    [GeneratedRegex(@"(?<=[,(])\s+|\s+(?=[,)])", RegexOptions.CultureInvariant)]
    private static partial Regex SpacesInList();
}
