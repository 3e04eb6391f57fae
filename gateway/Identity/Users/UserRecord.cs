using System.Text.Json;
using System.Text.Json.Serialization;
using Gateway.FileSystem;

namespace Gateway.Identity.Users;

/// <summary>A user as stored in the control plane.</summary>
internal sealed record UserRecord
{
    public required string Name { get; init; }

    /// <summary>The same uid as over NFS, so that a user owns the same files over both protocols.</summary>
    public required uint Uid { get; init; }

    public required uint Gid { get; init; }

    /// <summary>Supplementary groups.</summary>
    public IReadOnlyList<uint> Groups { get; init; } = [];

    public bool Disabled { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Role Role { get; init; }

    /// <summary>The hash of the password, sealed by <see cref="UserSecrets"/>.</summary>
    public required byte[] Secret { get; init; }

    /// <summary>The password is too short for an administrator. The hash cannot tell that when the user gets the role later.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ShortPassword { get; init; }

    /// <summary>Null if the password alone opens the console.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SecondFactor? Factor { get; init; }

    /// <summary>When the user was last enabled again. Earlier sessions and tokens stay void.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? EnabledAt { get; init; }

    /// <summary>When the user got a role after having none. Earlier sessions that had one stay void, and so do tokens.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RoleGivenAt { get; init; }

    /// <summary>Only for a user of the domain in the console. Such a record is never stored.</summary>
    [JsonIgnore]
    public (string Sid, AuthenticatedUser Ticket)? Domain { get; set; }

    public Caller ToCaller() => new(Uid, Gid, Groups.ToArray());

    /// <summary>Whether a session or token of this user is still valid.</summary>
    /// <param name="hadRole">It was issued with a role, and so ends with the loss of that.</param>
    public bool Honours(DateTimeOffset issued, bool hadRole) =>
        !Disabled && !(issued <= EnabledAt) && !(hadRole && (Role == Role.None || issued <= RoleGivenAt));

    /// <summary>The time of issue for a new session or token. It is honoured even if another gateway's clock is ahead.</summary>
    public DateTimeOffset IssueAt(DateTimeOffset now) => new[] { now, EnabledAt?.AddTicks(1), RoleGivenAt?.AddTicks(1) }.Max()!.Value;

    // The generated method would print the secret too.
    public override string ToString() => $"{Name} ({Uid}:{Gid})";
}

/// <summary>All users. They are the value of one key, so that compare-and-set keeps names and uids unique.</summary>
internal sealed record UserList(IReadOnlyList<UserRecord> Users)
{
    /// <summary>A user takes about two hundred bytes, and etcd accepts a megabyte and a half.</summary>
    public const int UsersMax = 5_000;

    /// <exception cref="JsonException">The text is not a list of users.</exception>
    public static UserList Parse(string json)
    {
        var list = JsonSerializer.Deserialize(json, UserJson.Default.UserList);
        if (list?.Users is not { } users) throw new JsonException("there is no list of users");
        if (users.Any(user => user is not { Name: not null, Secret: not null, Factor: null or { Secret: not null } }))
            throw new JsonException("a user, or the name or secret of one, is null");

        // A list that was edited manually may omit the groups.
        return new UserList([.. users.Select(user => user.Groups is null ? user with { Groups = [] } : user)]);
    }

    /// <summary>The names that more than one user has. No command creates such a list, but a manual edit can.</summary>
    public IReadOnlyList<string> RepeatedNames() =>
        [.. Users.GroupBy(user => user.Name, UserName.Comparer).Where(same => same.Skip(1).Any()).Select(same => same.Key)];
}
