namespace Gateway.Importing;

/// <summary>Reads the sections of smb.conf(5).</summary>
internal static class SambaConfig
{
    private const string File = "smb.conf";
    private const string Global = "global";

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
    };

    /// <exception cref="OperationException">A line is neither a section nor a parameter.</exception>
    public static List<ImportedItem> Read(string text)
    {
        var sections = new OrderedDictionary<string, Dictionary<string, SambaValue>>(StringComparer.OrdinalIgnoreCase) { [Global] = [] };
        var current = sections[Global];
        foreach (var (number, line) in ConfigText.Read(text, File, "#;"))
        {
            if (line[0] == '[' && line.IndexOf(']', StringComparison.Ordinal) is > 1 and var end)
            {
                var name = line[1..end].Trim();

                // As in Samba, a share gets the defaults that are set when its section begins.
                sections.TryAdd(name, sections[Global].ToDictionary(one => one.Key, one => one.Value with { IsGlobal = true }));
                current = sections[name];
            }
            else if (line.Split('=', 2, StringSplitOptions.TrimEntries) is [[_, ..] name, var value] && line[0] != '[')
            {
                Set(current, name, value);
            }
            else
            {
                throw OperationException.Invalid($"line {number} of {File} is neither a [section] nor a parameter with =");
            }
        }

        return [.. sections.Skip(1).Select(section => new SambaShare(section.Key, section.Value).Translate())];
    }

    private static void Set(Dictionary<string, SambaValue> section, string name, string value)
    {
        var key = string.Concat(name.Where(letter => !char.IsWhiteSpace(letter))).ToLowerInvariant();
        if (key is "writeable" or "writable" or "writeok") section["readonly"] = new SambaValue(name, value) { IsInverted = true };
        else section[Synonyms.GetValueOrDefault(key, key)] = new SambaValue(name, value);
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
}
