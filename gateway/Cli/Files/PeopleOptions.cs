using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The options that name users and groups for a list of permissions.</summary>
internal sealed class PeopleOptions
{
    public Option<string[]> Write { get; } = Names("--write", "users and groups who may read and write, or everyone");

    public Option<string[]> Read { get; } = Names("--read", "users and groups who may only read, or everyone");

    public Option<string[]> Deny { get; } = Names("--deny", "users who get no access, whatever their groups may do");

    public Option<string[]> Remove { get; } = Names("--remove", "users and groups to take off the list, or everyone");

    public Option<bool> Yes { get; } = Verbs.Option<bool>("--yes", "change a whole directory although no history could undo it");

    /// <summary>Null if none of the lists was given.</summary>
    public PermissionChange? ReadChange(Invocation run)
    {
        var change = new PermissionChange
        {
            Write = Split(run, Write),
            Read = Split(run, Read),
            Deny = Split(run, Deny),
            Remove = Split(run, Remove),
            WithoutUndo = run.Get(Yes),
        };
        return change is { Write: [], Read: [], Deny: [], Remove: [] } ? null : change;
    }

    private static Option<string[]> Names(string name, string description) => Verbs.Option<string[]>(name, description, "NAME,…");

    // An empty value is usually an unset variable of a script. Ignoring it would make a share for all.
    private static string[] Split(Invocation run, Option<string[]> option)
    {
        string[] names = [.. (run.Get(option) ?? []).SelectMany(text => text.Split(',', StringSplitOptions.TrimEntries))];
        return names.Contains("") ? throw new SettingException($"{option.Name}: a name is empty") : names;
    }
}
