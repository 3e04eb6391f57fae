namespace Gateway.Identity.Users;

/// <summary>The groups of the users by uid, for protocols whose callers send only their uid. Immutable.</summary>
internal sealed class UserGroups
{
    private readonly Dictionary<string, UserRecord> _users;
    private readonly Dictionary<uint, uint[]> _byUid = [];

    /// <param name="users">The users by name. Must not be modified afterwards.</param>
    public UserGroups(Dictionary<string, UserRecord> users)
    {
        _users = users;

        // Uid 0 needs no groups if it is root, and must not get any if it is squashed.
        foreach (var user in users.Values.Where(user => user is { Disabled: false, Uid: not 0 }))
        {
            uint[] groups = [user.Gid, .. user.Groups];

            // An imported list may contain a uid twice. It is unknown which of the two users calls, so only their common groups
            // count.
            _byUid[user.Uid] = _byUid.TryGetValue(user.Uid, out var others) ? [.. others.Intersect(groups)] : groups;
        }
    }

    public static UserGroups None { get; } = new([]);

    /// <summary>The primary and supplementary groups; empty if no enabled user has the uid.</summary>
    public ReadOnlySpan<uint> Of(uint uid) => _byUid.GetValueOrDefault(uid);

    public bool IsOf(Dictionary<string, UserRecord> users) => ReferenceEquals(users, _users);
}
