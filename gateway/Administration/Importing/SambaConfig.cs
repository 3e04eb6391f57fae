using Gateway.Cluster.Records;

namespace Gateway.Administration.Importing;

/// <summary>Reads the sections of smb.conf(5).</summary>
internal static class SambaConfig
{
    private const string File = "smb.conf";

    /// <summary>Other names of a parameter. Case and spaces do not matter in any name.</summary>
    private static readonly Dictionary<string, string> Synonyms = new()
    {
        ["directory"] = "path",
        ["public"] = "guestok",
        ["browsable"] = "browseable",
        ["printok"] = "printable",
        ["allowhosts"] = "hostsallow",
        ["denyhosts"] = "hostsdeny",
        ["onlyguest"] = "guestonly",
        ["smbencrypt"] = "serversmbencrypt",
        ["createmode"] = "createmask",
        ["directorymode"] = "directorymask",
        ["vfsobject"] = "vfsobjects",
    };

    /// <exception cref="OperationException">A line is neither a section nor a parameter, or there are too many sections.</exception>
    public static List<ImportedItem> Read(string text)
    {
        var sections = new OrderedDictionary<string, (string Name, Dictionary<string, SambaValue> Values)>();
        var global = new Dictionary<string, SambaValue>();
        var current = global;
        foreach (var (number, line) in ConfigText.Read(text, File, "#;"))
        {
            if (line[0] == '[' && line.IndexOf(']', StringComparison.Ordinal) is > 1 and var end)
            {
                var name = line[1..end].Trim();
                current = KeyOf(name) is "global" or "globals" ? global : Enter(sections, name, global);
            }
            else if (line.Split('=', 2, StringSplitOptions.TrimEntries) is [[_, ..] name, var value] && line[0] != '[')
            {
                Set(current, new SambaValue(name, value) { IsGlobal = current == global });
            }
            else
            {
                throw OperationException.Invalid($"line {number} of {File} is neither a [section] nor a parameter with =");
            }
        }

        return [.. sections.Values.Select(section => new SambaShare(section.Name, section.Values, global).Translate())];
    }

    private static string KeyOf(string name) => string.Concat(name.Where(letter => !char.IsWhiteSpace(letter))).ToLowerInvariant();

    // As in Samba, a share gets the defaults that are set when its section begins. Another section of its name continues it.
    private static Dictionary<string, SambaValue> Enter(
        OrderedDictionary<string, (string, Dictionary<string, SambaValue> Values)> sections, string name,
        Dictionary<string, SambaValue> global)
    {
        if (sections.TryGetValue(KeyOf(name), out var known)) return known.Values;
        if (sections.Count == AdministrationRecord.EntriesMax)
            throw OperationException.LimitExceeded(AdministrationRecord.EntriesMax, "shares");

        return (sections[KeyOf(name)] = (name, new Dictionary<string, SambaValue>(global))).Values;
    }

    private static void Set(Dictionary<string, SambaValue> section, SambaValue value)
    {
        var key = KeyOf(value.Name);
        (key, value) = key is "writeable" or "writable" or "writeok"
            ? ("readonly", value with { IsInverted = true })
            : (Synonyms.GetValueOrDefault(key, key), value);

        // Every share gets a copy of the global ones.
        if (!value.IsGlobal || SambaShare.Reads(key)) section[key] = value;
    }
}

/// <param name="Name">As it is written.</param>
internal sealed record SambaValue(string Name, string Text)
{
    public bool IsGlobal { get; init; }

    public bool IsInverted { get; init; }

    /// <summary>Null for a text that is no truth value.</summary>
    public bool? Truth => Text.ToLowerInvariant() switch
    {
        "yes" or "true" or "on" or "1" => !IsInverted,
        "no" or "false" or "off" or "0" => IsInverted,
        _ => null,
    };

    public override string ToString() => $"{Name} = {Text}";
}
