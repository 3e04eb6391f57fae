using System.Net;
using System.Text.RegularExpressions;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Cluster.Domain;

/// <summary>The forms of the names in a domain. Methods that parse throw <see cref="OperationException"/>.</summary>
internal static partial class DomainNames
{
    public const int NamesMax = 16;
    public const int ServersMax = 16;

    private const int ComputerLettersMax = 15;
    private const int AccountLettersMax = 256;

    /// <summary>The services that clients ask tickets for.</summary>
    public static IReadOnlyList<string> Services { get; } = ["cifs", "nfs"];

    // 253, less the longest prefix of an SRV record.
    public static bool IsHost(string? text) => text is { Length: <= 230 } && Host().IsMatch(text) && !IPAddress.TryParse(text, out _);

    public static string ParseRealm(string text) => ParseHost(text).ToUpperInvariant();

    /// <summary>Completes a name without dots with that of the domain.</summary>
    public static string ParseName(string text, string realm) =>
        ParseHost(text) is var host && host.Contains('.', StringComparison.Ordinal) ? host : ParseHost($"{host}.{realm}");

    public static IReadOnlyList<string> ParseServers(IReadOnlyList<string>? servers) => servers?.Count > ServersMax
        ? throw OperationException.LimitExceeded(ServersMax, "servers")
        : [.. (servers ?? []).Select(text => IPAddress.TryParse(text, out var address) ? $"{address}" : ParseHost(text))];

    /// <summary><c>FILES$</c> for <c>files.corp.test</c>.</summary>
    public static string ComputerOf(string host) => host.Split('.')[0] is { Length: <= ComputerLettersMax } label
        ? $"{label.ToUpperInvariant()}$"
        : throw OperationException.Invalid($"the name of a computer has at most {ComputerLettersMax} characters: choose one with --name");

    /// <summary>Active Directory takes <c>host</c> for most other services, so that name must not belong to anybody else either.</summary>
    public static IEnumerable<string> PrincipalsOf(IEnumerable<string> hosts) =>
        from name in hosts.SelectMany(host => (string[])[host, host.Split('.')[0]]).Distinct()
        from service in Services.Append("host")
        select $"{service}/{name}";

    /// <summary><c>ann</c> for <c>CORP\ann</c> or <c>ann@corp.test</c>. Null for an invalid name, or one of another domain.</summary>
    /// <param name="domain">While its short name is unknown, any is accepted.</param>
    public static string? AccountOf(string name, DomainRecord domain)
    {
        var (prefix, account) = name.Split('\\', 2) is [var first, var second] ? (domain.ShortName is null ? domain.Realm : first, second)
            : name.Split('@', 2) is [var user, var suffix] ? (suffix, user)
            : (domain.Realm, name);
        var isValid = account.Length <= AccountLettersMax && !account.Any(letter => char.IsControl(letter) || letter is '\\' or '/');
        return isValid && new[] { domain.Realm, domain.ShortName }.Contains(prefix, StringComparer.OrdinalIgnoreCase) ? account : null;
    }

    private static string ParseHost(string? text) => text?.Trim().TrimEnd('.').ToLowerInvariant() is { } host && IsHost(host)
        ? host
        : throw OperationException.Invalid($"'{UserName.ForLog(text ?? "")}' is not a DNS name");

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9_-]{0,62}(\.[A-Za-z0-9][A-Za-z0-9_-]{0,62})*\z")]
    private static partial Regex Host();
}
