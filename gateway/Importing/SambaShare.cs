using Gateway.Settings;
using Gateway.Smb.Trees;

namespace Gateway.Importing;

/// <summary>Translates one section of smb.conf.</summary>
/// <param name="values">By their names in lower case without spaces. Each is removed when it has been used.</param>
internal sealed class SambaShare(string name, Dictionary<string, SambaValue> values)
{
    /// <summary>They restrict access, or may bring in lines that do.</summary>
    private static readonly string[] Restrictions =
        ["hostsallow", "hostsdeny", "vetofiles", "dontdescend", "include", "copy", "configfile"];

    private static readonly string[] OfPeople = ["validusers", "invalidusers", "readlist"];

    private readonly ImportedItem _item = new(ImportedItem.ShareKind, name, "");

    public ImportedItem Translate()
    {
        ReadPath();
        if (IsOn("printable", false) || name.Equals("print$", StringComparison.OrdinalIgnoreCase)) _item.Refusal = "it is for printers";
        if (!IsOn("available", true)) _item.Refusal = "it is not available there";
        if (_item.Refusal is not null) return _item;

        ReadOptions();
        ReadPeople();
        foreach (var value in Restrictions.Select(Take).Where(value => value is { Text.Length: > 0 }))
            _item.Losses.Add($"{value!.Name} = {value.Text} cannot be kept");
        foreach (var (_, value) in values.Where(one => OfPeople.Concat(Restrictions).Any(known => Misspelling.IsSlip(one.Key, known))))
            _item.Losses.Add($"'{value.Name}' looks like a misspelled restriction, which Samba ignores");
        if (values.Values.Where(value => !value.IsGlobal).Select(value => value.Name).ToList() is [_, ..] rest)
            _item.Notes.Add($"not kept: {string.Join(", ", rest)}");
        return _item;
    }

    private SambaValue? Take(string key) => values.Remove(key, out var value) ? value : null;

    private bool IsOn(string key, bool otherwise)
    {
        var value = Take(key);
        if (value is { Truth: null }) _item.Refusal = $"{value.Name} = {value.Text} is neither yes nor no";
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
        _item.Share = _item.Share with
        {
            Comment = Take("comment")?.Text ?? "",
            Encrypt = Take("serversmbencrypt")?.Text.ToLowerInvariant() is "required" or "mandatory",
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
        var (isReadOnly, admitsGuests) = (IsOn("readonly", true), IsOn("guestok", false));
        var (valid, writers, readers) = (Names("validusers"), Names("writelist"), Names("readlist"));
        _item.Deny.AddRange(Names("invalidusers").Where(one => one != "user:root"));
        foreach (var group in _item.Deny.Where(one => one.StartsWith("group:", StringComparison.Ordinal)).ToList())
        {
            _item.Losses.Add($"invalid users: {group} cannot be denied, only users can");
            _item.Deny.Remove(group);
        }

        if (admitsGuests && (valid.Count > 0 || _item.Share.PerUser || _item.Share.Encrypt)) _item.Notes.Add("guests are not admitted");
        else if (admitsGuests) _item.Share = _item.Share with { Guest = isReadOnly, GuestWrite = !isReadOnly };

        _item.Share = _item.Share with { ReadOnly = isReadOnly && writers.Count == 0 };
        if (valid.Count + writers.Count + readers.Count + _item.Deny.Count > 0) ListPeople(valid, writers, readers, isReadOnly);
    }

    // Samba admits only valid users, whatever the other lists say. Whether one of those is in a valid group is not known here.
    private void ListPeople(List<string> valid, List<string> writers, List<string> readers, bool isReadOnly)
    {
        foreach (var other in writers.Concat(readers).Distinct().Where(one => valid.Count > 0 && !valid.Contains(one)))
            _item.Notes.Add($"{other} is not itself among the valid users, so it gets no entry");

        var admitted = valid.Count > 0 ? valid : [ImportedItem.Everyone, .. writers, .. readers];
        foreach (var one in admitted.Distinct().Except(_item.Deny))
            (writers.Contains(one) || (!isReadOnly && !readers.Contains(one)) ? _item.Write : _item.Read).Add(one);
        if (!isReadOnly && readers.Except(writers).Except(admitted).ToList() is [_, ..] lost)
            _item.Losses.Add($"read list: {string.Join(", ", lost)} would write as a member of a valid group");
        if (!_item.HasPeople) _item.Refusal = "nobody is left who may use it";
    }

    // %S is the user of a home folder, which is private anyway.
    private List<string> Names(string key) =>
    [
        .. ConfigText.SplitWords(Take(key)?.Text ?? "", " \t,")
            .Where(word => !_item.Share.PerUser || !(word.EndsWith("%S", StringComparison.Ordinal) || word is "%U" or "%u"))
            .Select(word => word[0] is '@' or '+' or '&' ? $"group:{word.TrimStart('@', '+', '&')}" : $"user:{word}"),
    ];
}
