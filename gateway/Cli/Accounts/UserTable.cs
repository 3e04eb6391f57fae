using Gateway.Administration.Api;
using Gateway.Cli.Calls;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.Identity.Users;

namespace Gateway.Cli.Accounts;

/// <summary>Prints users as text or JSON.</summary>
internal static class UserTable
{
    public static void WriteAdded(Invocation run, UserReport user) =>
        run.Report(user, $"added {user.Name}, uid {user.Uid}, gid {user.Gid}");

    public static void WriteChanged(Invocation run, UserReport before, UserReport user, IReadOnlyDictionary<string, uint> named)
    {
        var groups = user.Groups.Count == 0 ? "no other groups" : $"other groups {Describe(user.Groups, named)}";
        var left = before.Groups.Prepend(before.Gid).Except(user.Groups.Append(user.Gid));
        run.Report(
            user,
            [
                $"{user.Name}: uid {user.Uid}; primary group {Describe(user.Gid, named)}; {groups}; role {ApiJson.NameOf(user.Role)}",
                .. left.Select(gid => $"removed: membership of group {Describe(gid, named)}"),
            ]);
    }

    public static void WriteOne(Invocation run, UserReport user, IReadOnlyDictionary<string, uint> named) => run.PrintFields(
        user, ("name", user.Name), ("uid", user.Uid), ("primary group", Describe(user.Gid, named)),
        ("other groups", Describe(user.Groups, named)), ("role", user.Role),
        ("state", user.Disabled ? "disabled" : "enabled"), ("second factor", user.HasSecondFactor ? "on" : "off"));

    public static void Write(Invocation run, List<UserReport> users) => run.Print(users, "name,uid,gid,groups,,role", users.Select(Row));

    private static string Describe(IEnumerable<uint> gids, IReadOnlyDictionary<string, uint> named) =>
        string.Join(", ", gids.Select(gid => Describe(gid, named)));

    private static string Describe(uint gid, IReadOnlyDictionary<string, uint> named) =>
        named.FirstOrDefault(group => group.Value == gid).Key is { } name ? $"{name} ({gid})"
        : gid == TeamGroup.Gid ? $"{gid} (default group)"
        : $"{gid}";

    private static object?[] Row(UserReport user) =>
    [
        user.Name, user.Uid, user.Gid, string.Join(',', user.Groups), user.Disabled ? "disabled" : "",
        user.Role == Role.None ? "" : user.Role,
    ];
}
