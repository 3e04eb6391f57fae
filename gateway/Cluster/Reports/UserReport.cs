using System.Text.Json.Serialization;
using Gateway.Identity.Users;

namespace Gateway.Cluster.Reports;

/// <summary>A user as <c>nasgate user list --json</c> prints it. Scripts rely on the names.</summary>
/// <param name="Name">The user name.</param>
internal sealed record UserReport(string Name, uint Uid, uint Gid, IReadOnlyList<uint> Groups, bool Disabled, Role Role = Role.None)
{
    /// <summary>True if the user needs a one-time code to log in. Absent otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSecondFactor { get; init; }

    public static UserReport Of(UserRecord user) =>
        new(user.Name, user.Uid, user.Gid, user.Groups, user.Disabled, user.Role) { HasSecondFactor = user.Factor is not null };
}
