using System.Collections.Immutable;

namespace Gateway.Tests.Model.Office;

internal enum Level
{
    None,
    Read,
    Write,
}

/// <summary>A user with the groups of today, or a guest.</summary>
internal sealed class Member(string name, uint uid)
{
    public static Member Guest { get; } = new("guests", 65534);

    public string Name => name;

    public uint Uid => uid;

    public IReadOnlyList<string> Groups { get; set; } = [];

    public override string ToString() => name;
}

/// <summary>A list of users and groups, by the rules that the manual gives.</summary>
internal sealed record AccessList(ImmutableSortedDictionary<string, Level> Entries)
{
    public const string Everyone = "everyone";

    public static AccessList Empty { get; } = new(ImmutableSortedDictionary.Create<string, Level>(StringComparer.Ordinal));

    public static IReadOnlyList<string> Groups { get; } = ["accounting", "auditors", "sales"];

    /// <summary>The entry of a user counts alone. Otherwise the widest of those of the groups and of everyone does.</summary>
    public Level LevelOf(Member member) => Entries.TryGetValue(member.Name, out var own) ? own
        : member.Groups.Append(Everyone).Max(name => Entries.GetValueOrDefault(name));

    /// <param name="level">Null removes the entry.</param>
    public AccessList With(string name, Level? level) => new(level is { } known ? Entries.SetItem(name, known) : Entries.Remove(name));

    /// <summary>A change from above only takes access away.</summary>
    public AccessList Narrowed(string name, Level? level) => (level, Entries.TryGetValue(name, out var had)) switch
    {
        (Level.None, _) => With(name, level),
        (Level.Read, true) when had == Level.Write => With(name, level),
        (null, true) when had > Level.None && !Entries.Any(other => WidthOf(other.Key) > WidthOf(name) && other.Value > had) => With(name, null),
        _ => this,
    };

    public string[] NamesWith(Level level) => [.. Entries.Where(entry => entry.Value == level).Select(entry => entry.Key)];

    public override string ToString() => $"[{string.Join(", ", Entries.Select(entry => $"{entry.Key} {entry.Value}"))}]";

    private static int WidthOf(string name) => name == Everyone ? 2 : Groups.Contains(name) ? 1 : 0;
}
