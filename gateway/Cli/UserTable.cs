using Gateway.Admin;
using Gateway.Cli.Calls;
using Gateway.Users;

namespace Gateway.Cli;

/// <summary>Prints users for people or scripts.</summary>
internal static class UserTable
{
    public static void WriteAdded(UserReport user) => Console.Out.WriteLine($"added {user.Name}, uid {user.Uid}, gid {user.Gid}");

    public static void Write(Invocation run, List<UserReport> users) => run.Print(users, "name,uid,gid,groups,,role", users.Select(Row));

    private static object?[] Row(UserReport user) =>
    [
        user.Name, user.Uid, user.Gid, string.Join(',', user.Groups), user.Disabled ? "disabled" : "",
        user.Role == Role.None ? "" : user.Role,
    ];
}
