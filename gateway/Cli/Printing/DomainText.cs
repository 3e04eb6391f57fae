using Gateway.Administration.Api;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Domain;
using Gateway.FileSystem.Security;

namespace Gateway.Cli.Printing;

/// <summary>The output of the commands under <c>domain</c>.</summary>
internal static class DomainText
{
    public static IEnumerable<string> Of(IEnumerable<DomainCheck> checks) => checks.SelectMany(check => (string[])
        [$"{ApiJson.NameOf(check.Result),-9}{check.Text}", .. check.Advice is null ? [] : new[] { $"{"",-9}{check.Advice}" }]);

    /// <param name="command">Formats a command for the user.</param>
    public static IEnumerable<string> OfStatus(DomainReport domain, Func<string, string> command) => domain.State switch
    {
        DomainState.None => [$"The cluster is in no domain. To join one: {command("domain join DOMAIN")}"],
        DomainState.Left => [$"The cluster has no keys for {domain.Realm} any more. Files keep their owners, in case it joins again."],
        _ => [.. TextTable.FormatFields([.. FieldsOf(domain).Where(one => one.Value is not (null or ""))]), "", .. Of(domain.Checks)],
    };

    public static IEnumerable<string> OfJoin(DomainReport domain, Func<string, string> command)
    {
        var name = domain.Names[0];
        yield return $@"Joined {domain.Realm} as {domain.Account ?? name}. Clients use \\{name} and {name}:/VOLUME.";
        yield return $"In DNS, {name} must have the address that goes with the volume: {command("address list")}";
        if (domain.Sid is null)
        {
            yield return $"This is a plain realm: NAME@{domain.Realm} logs on as the cluster's own user NAME.";
            yield break;
        }

        yield return "Everybody of the domain can now do what 'everyone' may, such as read the default share.";
        yield return $"Computers {OfComputers(domain)}.";
        yield return "To let a group write: " + command($@"permission set / --write '{domain.ShortName}\Domain Users' --recursive");
    }

    public static string OfComputers(DomainReport domain) =>
        domain.ComputersAreEveryone == false ? "get only what names them or one of their groups" : "count as everyone";

    private static string RangeOf(uint first) => $"{first} to {first + DomainIds.Count - 1}";

    private static (string Name, object? Value)[] FieldsOf(DomainReport domain) =>
    [
        ("realm", $"{domain.Realm} ({domain.ShortName ?? "plain"})"), ("account", domain.Account),
        ("names", string.Join(", ", domain.Names)), ("SID", domain.Sid),
        ("ids", domain.FirstId is { } first ? RangeOf(first) : null),
        .. (domain.Slices ?? []).Select(slice => ($"from RID {slice.FirstRid}", (object?)RangeOf(slice.FirstId))),
        ("computers", domain.Sid is null ? null : OfComputers(domain)),
        ("keys", $"{(domain.Rotates ? "changed" : "imported")} {domain.KeysChanged:u}"),
        ("blocked", string.Join(", ", domain.Blocked.Select(account => account.Name))),
        ("blocked by name", string.Join(", ", domain.BlockedNames)),
    ];
}
