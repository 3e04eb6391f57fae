using Gateway.FileSystem.Security;
using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Administration.Importing;

/// <summary>Translates one section of smb.conf.</summary>
/// <param name="values">By their names in lower case without spaces. Each is removed when it has been used.</param>
/// <param name="server">The global section at the end of the file. Some of its parameters count whatever a share says.</param>
internal sealed class SambaShare(string name, Dictionary<string, SambaValue> values, IReadOnlyDictionary<string, SambaValue> server)
{
    private const string Encryption = "serversmbencrypt";
    private const string Separators = " \t,;";

    /// <summary>They restrict access, or may bring in lines that do. The global ones count for every share.</summary>
    private static readonly string[] OfServer = ["hostsallow", "hostsdeny", "include", "configfile"];

    private static readonly string[] Restrictions = [.. OfServer, "vetofiles", "dontdescend", "copy", "msdfsproxy"];

    /// <summary>They restrict access when they are on.</summary>
    private static readonly string[] Guards = ["preexecclose", "rootpreexecclose", "acl_xattr:ignoresystemacls"];

    private static readonly string[] RestrictingModules = ["worm", "readonly", "virusfilter", "nfs4acl_xattr", "acl_tdb"];
    private static readonly string[] Masks = ["createmask", "directorymask"];
    private static readonly string[] OfPeople = ["validusers", "invalidusers", "readlist"];

    private static readonly HashSet<string> Known =
    [
        .. Restrictions, .. Guards, .. OfPeople, Encryption, "path", "comment", "printable", "available", "-valid", "readonly", "writelist",
        "guestok", "guestaccount", "restrictanonymous", "forceuser", .. Masks, "vfsobjects", "hideunreadable",
        "followsymlinks", "hidefiles", "browseable", "fruit:timemachine", "fruit:timemachinemaxsize",
    ];

    private readonly ImportedItem _item = new(ImportedItem.ShareKind, name, "");

    /// <summary>False for a parameter that says nothing about a share here.</summary>
    public static bool Reads(string key) => Known.Contains(key) || IsMisspelled(key);

    public ImportedItem Translate()
    {
        var unreadable = values.FirstOrDefault(one => one.Key != "comment" && ConfigText.IsDamaged(one.Value.Text)).Value;
        ReadPath();
        if (IsOn("printable", false) || name.Equals("print$", StringComparison.OrdinalIgnoreCase)) _item.Refusal = "it is for printers";
        if (!IsOn("available", true) || !IsOn("-valid", true)) _item.Refusal = "it is not available there";
        if (unreadable is not null || ConfigText.IsDamaged(name)) _item.Refusal = $"its {unreadable?.Name ?? "name"} is not text in UTF-8";
        if (_item.Refusal is not null) return _item;

        ReadOptions();
        ReadPeople();
        ReadMasks();
        ReadRestrictions();
        if (values.Values.Where(value => !value.IsGlobal).Select(value => value.Name).ToList() is [_, ..] rest)
            _item.Notes.Add($"not kept: {string.Join(", ", rest)}");
        return _item;
    }

    private static bool IsMisspelled(string key) =>
        !Known.Contains(key) && OfPeople.Concat(Restrictions).Any(known => Misspelling.IsSlip(key, known));

    private static bool IsRequired(SambaValue? encryption) => encryption?.Text.ToLowerInvariant() is "required" or "mandatory" or "force"
        or "forced" or "enforced";

    private SambaValue? Take(string key) => values.Remove(key, out var value) ? value : null;

    private bool IsOn(string key, bool otherwise)
    {
        var value = Take(key);
        if (value is { Truth: null }) _item.Refusal = $"{value} is neither yes nor no";
        return value?.Truth ?? otherwise;
    }

    private void ReadPath()
    {
        var (path, isHomes) = (Take("path")?.Text.Trim('"').TrimEnd('/'), name.Equals(Share.HomesName, StringComparison.OrdinalIgnoreCase));
        var isPerUser = path is [.., '/', '%', 'U' or 'u'] || (isHomes && path is null or [.., '/', '%', 'S']);
        _item.Path = path is null ? "" : isPerUser ? path[..^"/%U".Length] : path;
        _item.Share = _item.Share with { PerUser = isPerUser };
        if (_item.Path.Contains('%', StringComparison.Ordinal)) _item.Refusal = $"its path {path} has a variable";
        else if (!_item.Path.StartsWith('/') && !(isHomes && path is null)) _item.Refusal = "it has no absolute path below /";
    }

    private void ReadOptions()
    {
        var comment = Take("comment")?.Text ?? "";
        if (ConfigText.IsDamaged(comment)) _item.Notes.Add("its comment is not in UTF-8, so some letters of it are lost");
        _item.Share = _item.Share with
        {
            Comment = comment,
            Encrypt = IsRequired(Take(Encryption)) || IsRequired(server.GetValueOrDefault(Encryption)),
            AccessBased = IsOn("hideunreadable", false),
            FollowLinks = IsOn("followsymlinks", true),
            TimeMachine = IsOn("fruit:timemachine", false),
            Hide = Take("hidefiles")?.Text.Split('/', StringSplitOptions.RemoveEmptyEntries) ?? [],
        };
        if (_item.Share.PerUser && Take("fruit:timemachinemaxsize") is { } size)
        {
            if (SizeText.TryParse(size.Text.Replace(" ", "", StringComparison.Ordinal), out var bytes))
                _item.Share = _item.Share with { UserQuota = bytes };
            else _item.Notes.Add($"not kept: {size.Name}");
        }

        if (!IsOn("browseable", true) && !_item.Share.PerUser && !name.EndsWith('$'))
            _item.Notes.Add("it is listed to those who can open it");
    }

    private void ReadPeople()
    {
        var people = new SambaPeople(
            Names("validusers"), Names("writelist"), Names("readlist"), Names("invalidusers"), IsOn("readonly", true));
        _item.ForcedUser = Take("forceuser")?.Text is [_, ..] forced ? SambaPeople.UserPrefix + forced.Trim('"') : null;

        // Its groups are not known here, so any group among the readers may be one of them.
        var guest = SambaPeople.UserPrefix + (server.GetValueOrDefault("guestaccount")?.Text ?? "nobody");
        var level = people.LevelOf(one => one.Equals(guest, StringComparison.OrdinalIgnoreCase));
        if (level == AccessLevel.Write && people.Readers.Any(SambaPeople.IsGroup)) level = AccessLevel.Read;

        // Here, guests are admitted by the option, and root is no user.
        string[] others = [guest, "user:root"];
        _item.People = people with
        {
            Writers = [.. people.Writers.Except(others)],
            Readers = [.. people.Readers.Except(others)],
            Denied = [.. people.Denied.Except(others)],
        };
        _item.Share = _item.Share with { ReadOnly = _item.People is { IsReadOnly: true, Writers: [] } };
        if (_item.Share.ReadOnly && level == AccessLevel.Write) level = AccessLevel.Read;
        if (IsOn("guestok", false)) AdmitGuests(people.Valid.Count > 0 ? AccessLevel.None : level);
    }

    private void AdmitGuests(AccessLevel level)
    {
        var isRefused = level == AccessLevel.None || _item.Share.PerUser || _item.Share.Encrypt
            || server.GetValueOrDefault("restrictanonymous")?.Text == "2";
        if (isRefused) _item.Notes.Add("guests are not admitted");
        else _item.Share = _item.Share with { Guest = level == AccessLevel.Read, GuestWrite = level == AccessLevel.Write };
    }

    // What is new here gets the permissions of its folder. A private folder of a user protects it anyway.
    private void ReadMasks()
    {
        foreach (var mask in Masks.Select(values.GetValueOrDefault).OfType<SambaValue>())
        {
            if (mask.Text.Length is 0 or > 6 || !mask.Text.All(digit => digit is >= '0' and <= '7'))
                _item.Refusal = $"{mask} is not a mode";
            else if (!_item.Share.PerUser && !_item.Share.ReadOnly) _item.Masks.Add((mask.ToString(), Convert.ToUInt32(mask.Text, 8)));
        }
    }

    private void ReadRestrictions()
    {
        var modules = values.GetValueOrDefault("vfsobjects");
        var found = Restrictions.Select(Take).Concat(OfServer.Select(server.GetValueOrDefault))
            .Where(value => value is { Text.Length: > 0 })
            .Concat(Guards.Select(Take).Where(value => value is { Truth: not false }))
            .Concat(ConfigText.SplitWords(modules?.Text ?? "", Separators).Intersect(RestrictingModules).Any() ? [modules] : []);
        _item.Losses.AddRange(found.Distinct().Select(value => $"{value} cannot be kept").ToList());
        foreach (var (_, value) in values.Where(one => IsMisspelled(one.Key)))
            _item.Losses.Add($"'{value.Name}' looks like a misspelled restriction, which Samba ignores");
    }

    // In a share with a folder for each user, %S and %U stand for the connected user.
    private List<string> Names(string key)
    {
        var words = ConfigText.SplitWords(Take(key)?.Text ?? "", Separators);
        if (key == "validusers" && _item.Share.PerUser && words.Exists(IsVisitor)) return [];

        // Only a netgroup is meant by & alone.
        foreach (var word in words.Where(word => word.Contains('%', StringComparison.Ordinal) || word is ['&', not '+', ..]))
            _item.Refusal = $"the name {word} cannot be resolved here";
        return words.ConvertAll(word =>
            word[0] is '@' or '+' or '&' ? SambaPeople.GroupPrefix + word.TrimStart('@', '+', '&') : SambaPeople.UserPrefix + word);

        static bool IsVisitor(string word) => word.EndsWith("%S", StringComparison.Ordinal) || word is "%U" or "%u";
    }
}
