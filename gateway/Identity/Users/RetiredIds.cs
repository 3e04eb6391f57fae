using System.Text.Json;

namespace Gateway.Identity.Users;

/// <summary>
/// The uids and gids that are reused only if they are requested by number, because files and access control lists may still name
/// them. They have a key of their own: a gateway of an earlier version would drop them when it writes the users.
/// </summary>
internal sealed record RetiredIds(IdSet Uids, IdSet Gids)
{
    public const string Key = "retired-ids";

    /// <summary>Many systems give each user a group with the number of the uid, from 1000 on.</summary>
    private const uint FirstGid = 10_000;

    /// <summary>Reads the value of the key.</summary>
    /// <param name="json">Null if the key is absent.</param>
    /// <param name="hasUsers">
    /// Whether there is a list of users. A list without this key is from a version that did not record removed users. That version gave the
    /// lowest free uid, so every uid that it chose is below the first uid plus the largest number of users.
    /// </param>
    /// <exception cref="JsonException">The text is something else.</exception>
    public static RetiredIds Parse(string? json, bool hasUsers)
    {
        if (json is null) return new(new(UserDirectory.FirstUid + (hasUsers ? UserList.UsersMax : 0u), []), new(FirstGid, []));

        return JsonSerializer.Deserialize(json, UserJson.Default.RetiredIds) is { Uids.Others: not null, Gids.Others: not null } ids
            ? ids
            : throw new JsonException("it needs uids and gids, each with below and others");
    }

    /// <summary>For a cluster whose users and groups are lost: retires as many ids as it can have had at one time.</summary>
    public static RetiredIds AfterLoss() =>
        new(new(UserDirectory.FirstUid + UserList.UsersMax, []), new(FirstGid + UserList.UsersMax, []));

    public string Format() => JsonSerializer.Serialize(this, UserJson.Default.RetiredIds);

    /// <summary>Adds the ids that one list of users has, and the next one lacks.</summary>
    public RetiredIds WithGone(IReadOnlyCollection<UserRecord> before, IReadOnlyCollection<UserRecord> after) => new(
        Uids.With(before.Select(user => user.Uid).Except(after.Select(user => user.Uid))),
        Gids.With(GidsOf(before).Except(GidsOf(after))));

    public static IEnumerable<uint> GidsOf(IEnumerable<UserRecord> users) => users.SelectMany(user => user.Groups.Append(user.Gid));
}

/// <summary>All ids below one, and some others.</summary>
internal sealed record IdSet(uint Below, IReadOnlyList<uint> Others)
{
    /// <summary>Beyond this, the set grows by the gaps between its lowest ids.</summary>
    public const int OthersMax = 10_000;

    public IdSet With(IEnumerable<uint> ids, uint below = 0)
    {
        below = Math.Max(Below, below);
        var others = new Queue<uint>(Others.Union(ids).Where(id => id >= below && id < UserDirectory.IdsEnd).Order());
        while (others.TryPeek(out var lowest) && (lowest == below || others.Count > OthersMax)) below = others.Dequeue() + 1;
        return new IdSet(below, [.. others]);
    }

    /// <summary>The lowest id that is neither in the set nor taken.</summary>
    public uint FirstFree(IEnumerable<uint> taken) => With(taken.Append(AuthenticatedUser.Anonymous.Uid)).Below;
}
