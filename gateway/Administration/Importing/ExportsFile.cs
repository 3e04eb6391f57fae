using System.Text;
using System.Text.RegularExpressions;
using Gateway.Cluster.Records;
using Gateway.Nfs.Exports;

namespace Gateway.Administration.Importing;

/// <summary>Reads exports(5).</summary>
internal static partial class ExportsFile
{
    private const string File = "the exports file";

    private const string Narrowed = "its clients differ in sec= or xprtsec=: all of them get the strictest";

    /// <summary>They tune the other server, and say nothing about access.</summary>
    private static readonly string[] Ignored =
    [
        "subtree_check", "insecure_locks", "secure_locks", "auth_nlm", "no_auth_nlm", "no_acl", "acl", "nordirplus", "pnfs", "no_pnfs",
        "security_label", "mountpoint", "mp", "nocrossmnt", "fsid",
    ];

    /// <summary>Once the defaults have a flavor, these reach it only from a list that names it again.</summary>
    private static readonly string[] OfFlavor = ["rw", "no_root_squash", "no_all_squash"];

    /// <exception cref="OperationException">A line is not that of an export.</exception>
    public static List<ImportedItem> Read(string text)
    {
        var items = new OrderedDictionary<string, ImportedItem>();
        foreach (var (number, line) in ConfigText.Read(text, File, "#"))
        {
            var words = ConfigText.SplitWords(line, " \t").TakeWhile(word => word[0] != '#').ToList();
            if (words is not [['/', ..] first, ..]) throw OperationException.Invalid($"line {number} of {File} does not begin with a path");

            var (paths, clients, lost) = BsdExports.IsMeant(words) ? BsdExports.Rewrite(words) : ([first], words[1..], []);
            foreach (var path in paths.Select(one => ExportPath.Normalize(Unescape(one))))
            {
                items.TryAdd(path, new ImportedItem(ImportedItem.ExportKind, path, path));
                if (items.Count > AdministrationRecord.EntriesMax)
                    throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, "exports");

                items[path].Losses.AddRange(lost);
                ReadClients(items[path], clients);
            }
        }

        foreach (var item in items.Values) Finish(item);
        foreach (var root in items.Values.Where(item => item.IsNfs4Root && item.Path != "/")) NoteShortPaths(root.Path, items.Values);
        return [.. items.Values];
    }

    // A second export at the short path would keep its clients when an administrator restricts the first.
    private static void NoteShortPaths(string root, IEnumerable<ImportedItem> items)
    {
        foreach (var item in items.Where(one => $"{one.Path}/".StartsWith($"{root}/", StringComparison.Ordinal)))
        {
            var former = ExportPath.Normalize(item.Path[root.Length..]);
            item.Notes.Add($"with fsid=0, clients of NFS version 4 mount it as {former}. Here they must mount {item.Path}");
        }
    }

    private static void ReadClients(ImportedItem item, List<string> words)
    {
        var (defaults, isAfterDefaults) = (Array.Empty<string>(), false);
        foreach (var word in words)
        {
            var (open, isClosed) = (word.IndexOf('(', StringComparison.Ordinal), word.EndsWith(')'));
            if (word[0] == '-' && isAfterDefaults)
                item.Notes.Add($"{word} directly after other defaults is taken for a host there: it is left out");
            else if (word[0] == '-') defaults = Extend(defaults, word[1..]);
            else if (open == 0) item.Notes.Add($"{word} without a client means all computers, probably by a stray space: it is left out");
            else if (open < 0) ReadClient(item, word, defaults);
            else if (isClosed) ReadClient(item, word[..open], Extend(defaults, word[(open + 1)..^1]));
            else item.Losses.Add($"{word} has no closing parenthesis");
            isAfterDefaults = word[0] == '-' && !isAfterDefaults;
        }
    }

    private static string[] Extend(string[] defaults, string text)
    {
        var added = text.Split(',', StringSplitOptions.RemoveEmptyEntries);
        var unreached = defaults.Any(IsFlavor) ? added.TakeWhile(option => !IsFlavor(option)).Count() : 0;
        return [.. defaults, .. added.Where((option, at) => at >= unreached || !OfFlavor.Contains(option))];

        static bool IsFlavor(string option) => option.StartsWith("sec=", StringComparison.Ordinal);
    }

    private static void ReadClient(ImportedItem item, string client, string[] all)
    {
        item.IsNfs4Root |= all.Any(option => option is "fsid=0" or "fsid=root");

        // Of two options that contradict each other, the later one counts there.
        var options = all.Where(option => option.Split('=')[0] is not ("sec" or "xprtsec") and var name && !Ignored.Contains(name))
            .Reverse().DistinctBy(SubjectOf).Reverse();
        try
        {
            var protection = ReadProtection(all);
            item.Clients.AddRange(ExportClientText.Read($"{client}({string.Join(',', options.DefaultIfEmpty("ro"))})"));
            AddProtection(item, protection);
        }
        catch (ExportException error)
        {
            // After an option that it does not know, exportfs reads no further.
            var isOfClient = !AddressRange.TryParse(client, out _)
                || all.Count(option => option.StartsWith("sec=", StringComparison.Ordinal)) > 1;
            (isOfClient ? item.LostClients : item.Losses).Add($"the rule for {client} is left out: {error.Message}");
        }
    }

    private static string SubjectOf(string option) => option switch
    {
        "rw" => "ro",
        "insecure" => "secure",
        _ => option.Replace("no_", "", StringComparison.Ordinal).Split('=')[0],
    };

    // There, single hosts come before networks wherever they stand. Here the first rule that matches counts.
    private static void Finish(ImportedItem item)
    {
        var sorted = item.Clients
            .OrderBy(client => client.Match == "*" ? 2 : AddressRange.ParseStored(client.Match).IsSingle ? 0 : 1).ToList();
        item.Clients.Clear();
        item.Clients.AddRange(sorted);
        if (sorted.Count == 0) item.Refusal = "it has no client that can be kept";
        if (ConfigText.IsDamaged(item.Path)) item.Refusal = "its path is not text in UTF-8";

        // A client whose rule is lost gains something only if another rule covers it.
        (sorted.Exists(client => !AddressRange.ParseStored(client.Match).IsSingle) ? item.Losses : item.Notes).AddRange(item.LostClients);
    }

    // The escapes are bytes, so a run of them may be one letter.
    private static string Unescape(string path) => Escapes().Replace(
        path, run => Encoding.UTF8.GetString([.. run.Groups[1].Captures.Select(digits => Convert.ToByte(digits.Value, 8))]));

    [GeneratedRegex(@"(?:\\([0-3][0-7]{2}))+", RegexOptions.CultureInvariant)]
    private static partial Regex Escapes();

    /// <summary>Reads <c>sec=</c> and <c>xprtsec=</c>. In exports(5) each client has its own, and here all have the same.</summary>
    /// <param name="options">Of one client.</param>
    /// <exception cref="ExportException">They cannot be kept.</exception>
    private static ExportProtection ReadProtection(string[] options)
    {
        // The options after each sec= apply only to its flavors.
        if (ValuesOf("sec").Distinct().DefaultIfEmpty("sys").ToList() is not [var flavors])
            throw new ExportException("it has several sec= options; here, all flavors have the same rights");

        return new(ExportProtection.ParseFlavors(flavors), ValuesOf("xprtsec").LastOrDefault("none").Split(':').Min(ReadTransport));

        IEnumerable<string> ValuesOf(string name) =>
            options.Select(option => option.Split('=', 2)).Where(parts => parts[0] == name).Select(parts => parts[^1]);
    }

    /// <summary>Narrows the export to what a further client may use too.</summary>
    private static void AddProtection(ImportedItem item, ExportProtection added)
    {
        var known = item.Protection ?? added;
        item.Protection = new(known.Flavors.Intersect(added.Flavors), known.Tls > added.Tls ? known.Tls : added.Tls);
        if (item.Protection.Flavors.Count == 0) item.Refusal = "its clients have no sec= flavor in common; add an export for each flavor";
        else if (!known.Describe().SequenceEqual(added.Describe()) && !item.Notes.Contains(Narrowed)) item.Notes.Add(Narrowed);
    }

    private static ExportTls ReadTransport(string name) => name switch
    {
        "none" => ExportTls.Offered,
        "tls" => ExportTls.Required,
        "mtls" => ExportTls.Certificate,
        _ => throw new ExportException($"'{name}' is not one of none, tls, mtls"),
    };
}
