using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Accounts;

/// <summary>The commands under <c>token</c>.</summary>
internal sealed class TokenCommands(Verbs verbs)
{
    private readonly Argument<string> _name = Verbs.Argument("NAME", "the token's name");

    public Command Token() => new("token", "Manage the API tokens of scripts")
    {
        Add(),
        verbs.Make("list", "List the tokens", [verbs.Json], run =>
            run.ListAsync<Session>($"GET tokens", "name,role,expires,made by", one => [one.Name, one.Role, one.Expires, MakerOf(one)])),
        verbs.Make("show", "Show a token's role, expiry and maker", [_name, verbs.Json], async run =>
        {
            var token = (await run.AskAsync<List<Session>>($"GET tokens")).Find(one => one.Name == run.Get(_name))
                ?? throw OperationException.NotFound("token", run.Get(_name));
            run.PrintFields(token, ("name", token.Name), ("role", token.Role), ("expires", token.Expires), ("made by", MakerOf(token)));
        }),
        verbs.Change(
            "remove", "Revoke a token", [_name], run => run.SendAsync($"DELETE tokens/{run.Get(_name)}"),
            run => $"revoked token {run.Get(_name)}"),
    };

    private static string MakerOf(Session token) => token.MadeBy ?? "unknown";

    private Command Add()
    {
        var role = ValueOptions.Role("viewer, operator or administrator");
        role.Required = true;
        var days = ValueOptions.Whole("--days", "days until the token expires", TimeSpan.FromDays(1), 90);
        return verbs.Make("add", "Create a token and print it; it cannot be shown again", [_name, role, days, verbs.Json], async run =>
        {
            var token = await run.AskAsync<Session>($"POST tokens", new NewToken(run.Get(_name), run.Get(role)!.Value, run.Get(days)));
            run.Report(token, token.Token!);
        });
    }
}
