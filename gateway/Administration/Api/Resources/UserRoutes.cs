using Gateway.Cluster.Reports;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Users, with their passwords, second factors and roles.</summary>
internal static class UserRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET users", Role.Viewer, "user list", "List the users").Answers(call => call.Operations.Users.ListAsync(call.Aborted)),
        new Route("POST users", Role.Administrator, "user add", "Add a user").Answers<NewUser, UserReport>(AddAsync),
        new Route("PATCH users/{name}", Role.Administrator, "user set", "Change the password, role or groups of a user, or disable it")
            .Does<UserChange>(ChangeAsync),
        new Route("DELETE users/{name}/second-factor", Role.Administrator, "user unenrol", "Remove the second factor of a user")
            .Does(call => call.Operations.Accounts.Users.RemoveFactorAsync(call["name"], call.Aborted)),
        new Route("DELETE users/{name}", Role.Administrator, "user remove", "Remove a user. The user's files are kept")
            .Does(call => call.Operations.Users.RemoveAsync(call["name"], call.Aborted)),
        new Route("PUT settings/second-factor", Role.Administrator, "setting set second-factor", "Choose who needs a second factor")
            .Does<FactorSetting>((call, wanted) => call.Operations.Accounts.SetRuleAsync(wanted.RequiredFor, call.Aborted)),
    ];

    private static Task<UserReport> AddAsync(ApiCall call, NewUser user)
    {
        call.Subject = $"{UserName.ForLog(user.Name)}, {ApiJson.NameOf(user.Role)}";
        return call.Operations.Users.AddAsync(user, call.Aborted);
    }

    private static Task ChangeAsync(ApiCall call, UserChange change)
    {
        call.Subject = change.Role is { } role ? ApiJson.NameOf(role) : null;
        return call.Operations.Users.ChangeAsync(call["name"], change, call.Aborted);
    }
}

/// <param name="RequiredFor">Who needs a second factor for the console and the API.</param>
internal sealed record FactorSetting(FactorRule RequiredFor);
