using System.CommandLine;
using Gateway.Administration.Operations.Grants;
using Gateway.Cli.Calls;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The options that name users and groups for a list of permissions.</summary>
internal sealed class PeopleOptions
{
    public Option<string[]> Write { get; } = Names("--write", "users and groups who may read and write, or everyone");

    public Option<string[]> Read { get; } = Names("--read", "users and groups who may only read, or everyone");

    public Option<string[]> Deny { get; } = Names("--deny", "users who get no access, whatever their groups may do");

    public Option<string[]> Remove { get; } = Names("--remove", "users and groups to remove from the ACL, or everyone");

    public Option<bool> Yes { get; } = Verbs.Option<bool>("--yes", "do not ask, and continue although no history could undo the change");

    /// <summary>Splits at commas, except those within the name of a user or group. The longest name counts.</summary>
    public static async Task<string[]> SplitAsync(Invocation run, params string[] texts)
    {
        var known = texts.Any(text => text.Contains(',')) ? await ListNamesWithCommasAsync(run) : [];
        var names = new List<string>();
        foreach (var parts in texts.Select(text => text.Split(',')))
        {
            for (int at = 0, count; at < parts.Length; at += count)
            {
                for (count = known.Count == 0 ? 1 : parts.Length - at; count > 1 && !known.Contains(Join(parts, at, count));) count--;
                names.Add(Join(parts, at, count));
            }
        }

        return [.. names];

        static string Join(string[] parts, int at, int count) => string.Join(',', parts, at, count).Trim();
    }

    /// <summary>Null if none of the lists was given.</summary>
    public async Task<PermissionChange?> ReadChangeAsync(Invocation run)
    {
        var change = new PermissionChange
        {
            Write = await ReadAsync(run, Write),
            Read = await ReadAsync(run, Read),
            Deny = await ReadAsync(run, Deny),
            Remove = await ReadAsync(run, Remove),
            WithoutUndo = run.Get(Yes),
        };
        return change is { Write: [], Read: [], Deny: [], Remove: [] } ? null : change;
    }

    private static Option<string[]> Names(string name, string description) => Verbs.Option<string[]>(name, description, "NAME,…");

    // An empty value is usually an unset variable of a script. Ignoring it would make a share for all.
    private static Task<string[]> ReadAsync(Invocation run, Option<string[]> option)
    {
        var texts = run.Get(option) ?? [];
        return texts.Any(text => text.Split(',', StringSplitOptions.TrimEntries).Contains(""))
            ? throw new SettingException($"{option.Name}: a name is empty")
            : SplitAsync(run, texts);
    }

    private static async Task<HashSet<string>> ListNamesWithCommasAsync(Invocation run)
    {
        var (users, groups) = (await run.AskAsync<List<Named>>($"GET users"), await run.AskAsync<List<Named>>($"GET groups"));
        return Spell(users, "user:").Concat(Spell(groups, "group:")).ToHashSet(UserName.Comparer);

        static IEnumerable<string> Spell(List<Named> all, string prefix) =>
            all.Select(one => one.Name ?? "").Where(name => name.Contains(',')).SelectMany(name => (string[])[name, prefix + name]);
    }

    private sealed record Named(string? Name);
}
