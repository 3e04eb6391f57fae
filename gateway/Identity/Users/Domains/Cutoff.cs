using System.Text.Json.Serialization;

namespace Gateway.Identity.Users.Domains;

/// <summary>The sessions and tokens that an account had at a time stay void, also when it is admitted again (ADR 57).</summary>
/// <param name="Id">A user, or a group for its members. With neither an id nor a name, it applies to all accounts.</param>
/// <param name="Name">Such as <c>CORP\ann</c>, if the id is unknown.</param>
/// <param name="IsOfRole">The account got a role then. That does not count for earlier sessions which had one.</param>
internal sealed record Cutoff(
    DateTimeOffset At, uint? Id = null, string? Name = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsOfRole = false)
{
    public const int CountMax = 1000;

    /// <summary>Sessions have expired long before, and void tokens have been deleted.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromDays(30);

    /// <summary>Adds some, and drops what is old. What does not fit is replaced by one for all accounts.</summary>
    public static IReadOnlyList<Cutoff> Merge(IReadOnlyList<Cutoff>? known, IEnumerable<Cutoff> added, DateTimeOffset now)
    {
        var all = (known ?? []).Concat(added).Where(one => now - one.At < KeptFor).OrderByDescending(one => one.At)
            .DistinctBy(one => (one.Id, one.Name, one.IsOfRole)).ToList();
        return all.Count <= CountMax ? all : [.. all.Take(CountMax - 1), new Cutoff(all[CountMax - 1].At)];
    }

    public bool Voids(AuthenticatedUser user) => !IsOfRole && (Id is { } id
        ? id == user.Uid || id == user.Gid || user.Groups.Contains(id)
        : Name is null || UserName.Comparer.Equals(Name, user.Name));

    /// <summary>Whether it voids all that one for an id does.</summary>
    public bool Covers(Cutoff other) => At >= other.At && !IsOfRole && Name is null && (Id is null || Id == other.Id);
}
