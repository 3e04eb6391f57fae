using System.CommandLine;
using System.Text.RegularExpressions;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Smb.Names;
using Gateway.Smb.Trees;

namespace Gateway.Settings;

/// <summary>The directories shared over SMB: <c>--shares</c>, or the <c>shares</c> section of the configuration file.</summary>
internal static partial class ShareSettings
{
    private const string Section = "shares";

    private const string HideOption = "hide=";
    private const string QuotaOption = "quota=";

    private static readonly Dictionary<string, Func<ShareOptions, ShareOptions>> Switches = new()
    {
        ["ro"] = share => share with { ReadOnly = true },
        ["encrypt"] = share => share with { Encrypt = true },
        ["continuous"] = share => share with { Continuous = true },
        ["writeback"] = share => share with { WriteBack = true },
        ["nostreams"] = share => share with { Streams = false },
        ["nofollow"] = share => share with { FollowLinks = false },
        ["accessbased"] = share => share with { AccessBased = true },
        ["keepinherited"] = share => share with { KeepInherited = true },
        ["bypasstraverse"] = share => share with { BypassTraverse = true },
        ["macmodes"] = share => share with { MacModes = true },
        ["nomacos"] = share => share with { MacOS = false },
        ["notimemachine"] = share => share with { TimeMachine = false },
        ["guest"] = share => share with { Guest = true },
        ["guestwrite"] = share => share with { GuestWrite = true },
        ["guestwriteonly"] = share => share with { GuestWriteOnly = true },
        ["peruser"] = share => share with { PerUser = true },
    };

    /// <summary>The form of the setting's value, for error messages.</summary>
    public static string Form { get; } =
        $"NAME[=DIRECTORY{string.Concat(Switches.Keys.Select(option => $"[:{option}]"))}[:{QuotaOption}SIZE][:{HideOption}PATTERN]…],…";

    /// <summary>The options, for messages.</summary>
    public static string Options { get; } = $"{string.Join(", ", Switches.Keys)}, {QuotaOption}SIZE, {HideOption}PATTERN";

    public static IReadOnlyList<ShareOptions> Default { get; } = [new ShareOptions { Name = GatewayOptions.FirstVolume }];

    /// <summary>Reads <c>NAME[=DIRECTORY[:option…]],…</c>, see <see cref="Form"/>.</summary>
    public static bool TryParse(string text, out IReadOnlyList<ShareOptions> shares)
    {
        var list = new List<ShareOptions>();
        shares = list;
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!TryParseOne(part, out var share)) return false;
            list.Add(share);
        }

        return Problem(list) is null;
    }

    /// <summary>The shares of the configuration file's structured section, if it has one; otherwise those of the setting.</summary>
    /// <exception cref="SettingException">A value has the wrong form, a name is unknown, or the shares contradict each other.</exception>
    public static IReadOnlyList<ShareOptions> Read(
        Setting<IReadOnlyList<ShareOptions>> setting, ParseResult parse, SettingSources sources)
    {
        var section = SettingSection.Find(sources.File, Section);
        if (setting.IsGiven(parse, sources) || section is not { Value: null or "" }) return setting.Read(parse, sources);

        // macOS editors may save an ö as two characters, but clients ask for it as one.
        List<ShareOptions> shares =
            [.. SettingSection.ReadList<ShareOptions>(section).Select(share => share with { Name = ComposedLetters.Compose(share.Name) })];
        return Problem(shares) is { } problem
            ? throw new SettingException($"\"{Section}\" in the configuration file: {problem}")
            : shares;
    }

    /// <summary>True when clients reach the share by the name.</summary>
    public static bool IsNamed(this ShareOptions share, string name) =>
        share.Name.Equals(ComposedLetters.Compose(name), StringComparison.OrdinalIgnoreCase);

    public static AccessLevel GuestAccess(this ShareOptions share) =>
        share.GuestWrite || share.GuestWriteOnly ? AccessLevel.Write : share.Guest ? AccessLevel.Read : AccessLevel.None;

    public static ShareRules ToRules(this ShareOptions share) => new(share.ReadOnly, share.GuestAccess(), share.PerUser);

    /// <summary>Why these shares are not valid together; null when they are.</summary>
    public static string? Problem(IReadOnlyList<ShareOptions> shares)
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var share in shares)
        {
            if (!NameForm().IsMatch(share.Name) || share.Name.Equals("IPC$", StringComparison.OrdinalIgnoreCase))
                return $"'{share.Name}' is not a valid share name";
            if (!names.Add(share.Name)) return $"two shares are called '{share.Name}'";
            if (share.Directory.Split('/').Contains("..")) return $"share '{share.Name}' has a directory outside the volume";
            if (share is { Continuous: true, WriteBack: true })
                return $"share '{share.Name}' cannot be both continuous and write-back: acknowledged writes must be durable";
            if (share.Hide.Count > HiddenNames.PatternsMax || !share.Hide.All(HiddenNames.IsPattern))
                return $"share '{share.Name}' has an invalid hide pattern, or more than {HiddenNames.PatternsMax}";
            if (ProblemWithPeople(share) is { } problem) return $"share '{share.Name}' {problem}";
        }

        return null;
    }

    /// <summary>The options of a share, as <see cref="Form"/> has them.</summary>
    public static string OptionsOf(ShareOptions share) => string.Join(':', ListOptions(share));

    public static IEnumerable<string> ListOptions(ShareOptions share) =>
        Switches.Where(one => one.Value(share) == share).Select(one => one.Key)
            .Concat(share.UserQuota == 0 ? [] : [QuotaOption + FormatSize(share.UserQuota)])
            .Concat(share.Hide.Select(name => HideOption + name));

    /// <summary>A share that has these options and nothing else. Commas separate them too, except within a pattern.</summary>
    /// <exception cref="SettingException">An option is unknown, or contradicts another.</exception>
    public static ShareOptions ReadOptions(string text)
    {
        var options = text.Split(':').SelectMany(part => part.StartsWith(HideOption, StringComparison.Ordinal)
            ? [part]
            : part.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)).ToList();
        if (options.Contains("ro") && options.Contains("rw")) throw new SettingException("--options: give ro or rw, not both");

        return options.Where(option => option != "rw").Aggregate(new ShareOptions(), (share, option) =>
            With(share, option) ?? throw new SettingException($"--options: '{option}' is not a share option; use {Options}"));
    }

    public static bool TryParseOne(string text, out ShareOptions share)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        share = new ShareOptions { Name = equals < 0 ? text : text[..equals] };
        if (equals < 0) return true;

        var parts = text[(equals + 1)..].Split(':');
        share = share with { Directory = parts[0].Trim('/') };
        foreach (var option in parts.Skip(1))
        {
            if (With(share, option) is not { } changed) return false;
            share = changed;
        }

        return true;
    }

    /// <summary>Null for an unknown option.</summary>
    private static ShareOptions? With(ShareOptions share, string option) => option.StartsWith(HideOption, StringComparison.Ordinal)
        ? share with { Hide = [.. share.Hide, option[HideOption.Length..]] }
        : option.StartsWith(QuotaOption, StringComparison.Ordinal) && SizeText.TryParse(option[QuotaOption.Length..], out var bytes)
            ? share with { UserQuota = bytes }
        : Switches.GetValueOrDefault(option)?.Invoke(share);

    private static string FormatSize(long bytes)
    {
        var unit = Math.Min((int)long.TrailingZeroCount(bytes) / 10, "KMGT".Length);
        return unit == 0 ? $"{bytes}" : $"{bytes >> (10 * unit)}{"KMGT"[unit - 1]}";
    }

    private static string? ProblemWithPeople(ShareOptions share) => share switch
    {
        { Encrypt: true } when share.GuestAccess() != AccessLevel.None => "cannot require encryption and admit guests, who have no key",
        { PerUser: true } when share.GuestAccess() != AccessLevel.None => "has a folder for each user, so it cannot admit guests",
        { PerUser: true } when share.Directory.Trim('/').Length == 0 => "has a folder for each user, so it needs a directory of its own",
        { GuestWriteOnly: true } and ({ Guest: true } or { GuestWrite: true }) => "cannot both let guests read and let them only write",
        { UserQuota: < 0 } => "has a negative quota",
        { UserQuota: > 0, PerUser: false } => "has a quota for each user, but no folder for each; for one limit, see nasgate quota set",
        _ => null,
    };

    // Excludes what Windows forbids in the name of a share, and what could be mistaken for a path.
    [GeneratedRegex("""^[^\x00-\x1f"\\/\[\]:|<>+=;,*?\s][^\x00-\x1f"\\/\[\]:|<>+=;,*?]{0,79}\z""", RegexOptions.CultureInvariant)]
    private static partial Regex NameForm();
}
