using Gateway.Administration.Operations.Accounts;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Names for gids, and their members.</summary>
internal static class GroupRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET groups", Role.Viewer, "group list", "List the groups that have a name or a member")
            .Answers(call => call.Operations.Groups.ListAsync(call.Aborted)),
        new Route("POST groups", Role.Administrator, "group add", "Add a group").Does<NewGroup>(AddAsync),
        new Route("DELETE groups/{name}", Role.Administrator, "group remove", "Remove a group that has no members")
            .Does(call => call.Operations.Groups.RemoveAsync(call["name"], call.Aborted)),
        new Route("PUT groups/{name}/members/{user}", Role.Administrator, "group add-member", "Add a user to a group, given by name or gid")
            .Does(call => call.Operations.Groups.AddMemberAsync(call["name"], call["user"], call.Aborted)),
        new Route("DELETE groups/{name}/members/{user}", Role.Administrator, "group remove-member", "Remove a user from a group")
            .Does(call => call.Operations.Groups.RemoveMemberAsync(call["name"], call["user"], call.Aborted)),
    ];

    private static Task AddAsync(ApiCall call, NewGroup group)
    {
        call.Subject = UserName.ForLog(group.Name);
        return call.Operations.Groups.AddAsync(group, call.Aborted);
    }
}
