using System.CommandLine;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Users;

namespace Gateway.Cli;

/// <summary>The commands under <c>token</c>.</summary>
internal static class TokenCommands
{
    public static Command Token(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "what the token is for");
        var role = Verbs.Option<Role>("--role", "viewer, operator or administrator", "ROLE", isRequired: true);
        var days = new Option<int>("--days") { Description = "how long it is valid", DefaultValueFactory = _ => 90 };
        return new Command("token", "Let scripts use the API")
        {
            verbs.Make("list", "List the tokens", [verbs.Json], run =>
                run.ListAsync<Session>($"GET tokens", "name,role,until", token => [token.Name, token.Role, token.Expires])),
            verbs.Make("create", "Make a token, and print it once", [name, role, days], async run => Console.Out.WriteLine(
                (await run.AskAsync<Session>($"POST tokens", new NewToken(run.Get(name), run.Get(role), run.Get(days)))).Token)),
            verbs.Make("revoke", "Make a token invalid", [name], run => run.SendAsync($"DELETE tokens/{run.Get(name)}")),
        };
    }
}
