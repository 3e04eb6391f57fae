using System.CommandLine;
using Gateway.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Operations;

namespace Gateway.Cli;

/// <summary>The commands under <c>token</c>.</summary>
internal static class TokenCommands
{
    public static Command Token(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "what the token is for");
        var role = ValueOptions.Role("viewer, operator or administrator");
        role.Required = true;
        var days = ValueOptions.Whole("--days", "how long it is valid", TimeSpan.FromDays(1), 90);
        return new Command("token", "Let scripts use the API")
        {
            verbs.Make("list", "List the tokens", [verbs.Json], run =>
                run.ListAsync<Session>($"GET tokens", "name,role,until", token => [token.Name, token.Role, token.Expires])),
            verbs.Make("create", "Make a token, and print it once", [name, role, days, verbs.Json], async run =>
            {
                var made = await run.AskAsync<Session>($"POST tokens", new NewToken(run.Get(name), run.Get(role)!.Value, run.Get(days)));
                run.Report(made, made.Token!);
            }),
            verbs.Change("revoke", "Make a token invalid", [name], run => run.SendAsync($"DELETE tokens/{run.Get(name)}")),
        };
    }
}
