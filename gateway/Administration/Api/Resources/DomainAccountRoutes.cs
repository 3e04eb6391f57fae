using Gateway.Administration.Operations.Accounts;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Api.Resources;

/// <summary>The users and groups of the domain, and their roles.</summary>
internal static class DomainAccountRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET domain/accounts?find", Role.Viewer, "domain find", "List the first accounts of the domain whose names begin so")
            .Answers(call => call.Gateway.Users.Lookup.SearchAsync(call["find"], call.Aborted)),
        new Route("GET domain/account?name", Role.Viewer, "quota show", "Find a user or group of the domain by its name or id")
            .Answers(FindAsync),
        new Route("GET domain/roles?name", Role.Viewer, "domain role list", "List the users and groups of the domain that have a role")
            .Answers(call => call["name"] is [_, ..] name
                ? RolesOf(call).FindAsync(name, call.Aborted)
                : RolesOf(call).ListAsync(call.Aborted)),
        new Route("PUT domain/roles?name", Role.Administrator, "domain role set", "Give a user or group of the domain a role")
            .Does<DomainRoleChange>(SetAsync),
        new Route("DELETE domain/roles?name", Role.Administrator, "domain role remove", "Take the role from a user or group of the domain")
            .Does(call => RolesOf(call).RemoveAsync(call["name"], call.Aborted)),
    ];

    private static DomainRoleOperations RolesOf(ApiCall call) => new(call.Gateway);

    private static async Task<DomainAccount> FindAsync(ApiCall call)
    {
        var domain = call.Gateway.Users.Lookup;
        if (!uint.TryParse(call["name"], out var id)) return await domain.RequireAsync(call["name"], call.Aborted);

        await domain.LearnAsync([id], call.Aborted);
        return domain.Recall(id) ?? throw ApiException.Missing("account", call["name"]);
    }

    private static Task SetAsync(ApiCall call, DomainRoleChange change)
    {
        call.Subject = ApiJson.NameOf(change.Role);
        return RolesOf(call).SetAsync(call["name"], change.Role, call.Aborted);
    }
}
