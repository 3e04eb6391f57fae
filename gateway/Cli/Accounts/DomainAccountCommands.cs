using System.CommandLine;
using Gateway.Administration.Api;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cli.Accounts;

/// <summary>The commands <c>domain find</c> and <c>domain role</c>.</summary>
internal static class DomainAccountCommands
{
    public static Command Find(Verbs verbs)
    {
        var text = Verbs.Argument("TEXT", "the beginning of a name");
        return verbs.Make("find", "Find users and groups of the domain", [text, verbs.Json], run => run.ListAsync<DomainAccount>(
            $"GET domain/accounts?find={run.Get(text)}", "name,kind,id", one => [one.Name, one.IsGroup ? "group" : "user", one.Id]));
    }

    public static Command Role(Verbs verbs)
    {
        var name = Verbs.Argument("NAME", "a user or group of the domain, such as ann@corp.test");
        var role = ValueOptions.Role("viewer, operator or administrator");
        role.Required = true;
        return new Command("role", "Manage the roles of the domain's users and groups in the console")
        {
            verbs.Make("list", "List who has a role", [verbs.Json], run => run.ListAsync<DomainRoleReport>(
                $"GET domain/roles", "name,kind,role", one => [one.Name, one.IsGroup ? "group" : "user", one.Role])),
            verbs.Make("show", "Show the role that was given to a user or group", [name, verbs.Json], async run =>
            {
                var given = (await run.AskAsync<List<DomainRoleReport>>($"GET domain/roles?name={run.Get(name)}")).FirstOrDefault()
                    ?? throw OperationException.NotFound("account", run.Get(name));
                run.PrintFields(given, ("name", given.Name), ("SID", given.Sid), ("role", given.Role));
            }),
            verbs.Change(
                "set", "Give a user or group a role", [name, role],
                run => run.SendAsync($"PUT domain/roles?name={run.Get(name)}", new DomainRoleChange(run.Get(role)!.Value)),
                run => $"{run.Get(name)} has the role {ApiJson.NameOf(run.Get(role)!.Value)}"),
            verbs.Change(
                "remove", "Take a role away", [name], run => run.SendAsync($"DELETE domain/roles?name={run.Get(name)}"),
                run => $"removed the role of {run.Get(name)}"),
        };
    }
}
