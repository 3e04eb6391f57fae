using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Domain;
using Gateway.Identity.Users;
using Gateway.Protocol.Kerberos;

namespace Gateway.Administration.Api.Resources;

/// <param name="Name">A user or group of the domain, or its id or SID.</param>
internal sealed record NewBlock(string Name);

/// <param name="AreEveryone">If false, a computer gets only what names it or one of its groups.</param>
internal sealed record ComputerChoice(bool AreEveryone);

/// <summary>The cluster's membership in a domain.</summary>
internal static class DomainRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET domain?test", Role.Viewer, "domain status", "Get the domain, and whether its tickets work")
            .Answers(call => call.Operations.Domain.ReportAsync(call.Read("test", false), call.Aborted)),
        new Route("POST domain/checks", Role.Administrator, "domain join", "Check whether the cluster can join a domain")
            .Unaudited().Answers<JoinTarget, List<DomainCheck>>((call, target) => call.Operations.Domain.CheckAsync(target, call.Aborted)),
        new Route("POST domain", Role.Administrator, "domain join", "Join an Active Directory domain")
            .Answers<DomainJoinRequest, DomainReport>((call, asked) =>
                About(call, asked.Target.Domain, asked.Target.Name, "by", asked.User, asked.Target.Replace ? "(replace)" : null)
                    .JoinAsync(asked, call.Aborted)),
        new Route("DELETE domain?confirmed", Role.Administrator, "domain leave", "Leave the domain")
            .Answers(call => call.Operations.Domain.LeaveAsync(call.Read("confirmed", false), call.Aborted)),
        new Route("PUT domain/keytab", Role.Administrator, "domain keytab import", "Use the keys of an existing account")
        {
            BodyBytesMax = 2 * Keytab.BytesMax,
        }.Answers<NewKeytab, DomainReport>(ImportAsync),
        new Route("POST domain/rotation", Role.Administrator, "domain rotate", "Change the keys of the computer account")
            .Answers(call => call.Operations.Domain.RotateAsync(call.Aborted)),
        new Route("POST domain/aliases", Role.Administrator, "domain alias add", "Add or remove another name of the cluster")
            .Answers<AliasChange, DomainReport>((call, asked) =>
                About(call, asked.Remove ? "remove" : "add", asked.Name, "by", asked.User).ChangeAliasAsync(asked, call.Aborted)),
        new Route("PUT domain/computers", Role.Administrator, "domain computers", "Choose whether computers count as everyone")
            .Answers<ComputerChoice, DomainReport>((call, asked) =>
                About(call, asked.AreEveryone ? "everyone" : "named").SetComputersAsync(asked.AreEveryone, call.Aborted)),
        new Route("POST domain/blocked", Role.Administrator, "domain block", "Refuse a user or group of the domain")
            .Answers<NewBlock, DomainReport>((call, asked) => About(call, asked.Name).BlockAsync(asked.Name, call.Aborted)),
        new Route("DELETE domain/blocked?name", Role.Administrator, "domain unblock", "Admit a blocked user or group again")
            .Answers(call => call.Operations.Domain.UnblockAsync(call["name"], call.Aborted)),
    ];

    private static DomainOperations About(ApiCall call, params string?[] subject)
    {
        call.Subject = string.Join(' ', subject.OfType<string>().Select(UserName.ForLog));
        return call.Operations.Domain;
    }

    private static async Task<DomainReport> ImportAsync(ApiCall call, NewKeytab asked)
    {
        var domain = await call.Operations.Domain.ImportAsync(asked, call.Aborted);
        call.Subject = domain.Realm;
        return domain;
    }
}
