using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Gateway.Tests.Administration.Api;

/// <summary>The meaning of each JSON field, from the doc comment of its property.</summary>
internal static class OpenApiFields
{
    private static readonly ILookup<string, XElement> Summaries = new[] { "nasgate.xml", "Gateway.Replication.xml" }
        .SelectMany(file => XDocument.Load(Path.Combine(AppContext.BaseDirectory, file), LoadOptions.PreserveWhitespace).Descendants("summary"))
        .ToLookup(summary => summary.Parent!.Attribute("name")!.Value);

    /// <summary>Fields of these names need no comment.</summary>
    public static IReadOnlyDictionary<string, string> Common { get; } = new Dictionary<string, string>
    {
        ["alerts"] = "The current alerts.",
        ["authority"] = "The CA certificates that verify the server, in PEM. Empty for those of the system.",
        ["availableBytes"] = "Free space.",
        ["certificate"] = "The client certificate with its chain, in PEM (RFC 5425 §4.2.1).",
        ["daily"] = "How many daily snapshots are kept.",
        ["damageFound"] = "Damaged copies that reads, scrub and recovery have found since the start.",
        ["damageRepaired"] = "Damaged copies that were repaired since the start.",
        ["disabled"] = "The user cannot log in, or log on over SMB.",
        ["fingerprint"] = "The SHA-256 fingerprint of the console's certificate.",
        ["from"] = "The address of the client.",
        ["gateway"] = "The name of the gateway that reports this.",
        ["gid"] = "The numeric id of the primary group.",
        ["groups"] = "The supplementary groups.",
        ["hardBytes"] = "The hard limit of space. 0 is no limit.",
        ["hardFiles"] = "The hard limit of files. 0 is no limit.",
        ["hourly"] = "How many hourly snapshots are kept.",
        ["items"] = "The entries of the list.",
        ["key"] = "The private key of the client certificate, in PEM. It is stored encrypted.",
        ["monthly"] = "How many monthly snapshots are kept.",
        ["node"] = "The name of the node.",
        ["owedSlices"] = "Slice copies that nodes lack and heal still has to deliver.",
        ["password"] = "The password. It is never returned.",
        ["path"] = "A path from the root of the volume.",
        ["protocol"] = "\"NFS\" or \"SMB\".",
        ["readBytes"] = "Bytes read per second.",
        ["removed"] = "The restrictions that the change removed.",
        ["requests"] = "Requests per second.",
        ["result"] = "The definition after the change.",
        ["role"] = "The role in the console and the API.",
        ["severity"] = "How serious it is.",
        ["silent"] = "The gateways that did not respond. Their entries are missing.",
        ["softBytes"] = "The soft limit of space. 0 is no limit.",
        ["softFiles"] = "The soft limit of files. 0 is no limit.",
        ["startTls"] = "False sends mail unencrypted, which is only allowed without a password.",
        ["time"] = "When it happened.",
        ["uid"] = "The numeric user id.",
        ["user"] = "A user name, or a uid that no user has.",
        ["volume"] = "The name of the volume.",
        ["volumes"] = "The status of each volume.",
        ["warnings"] = "What may not work as intended.",
        ["weekly"] = "How many weekly snapshots are kept.",
        ["writtenBytes"] = "Bytes written per second.",
        ["hasPortmap"] = "A port mapper leads NFS clients to the owner. Absent from the view of another gateway.",
        ["protectedExports"] = "The exports that need Kerberos or TLS.",
        ["otp"] = "The current code from the authenticator app. Only for users with a second factor.",
    };

    public static string Describe(JsonPropertyInfo property)
    {
        var member = (MemberInfo)property.AttributeProvider!;
        var type = member.DeclaringType!.FullName!.Split('[')[0].Replace('+', '.');
        return Summaries[$"P:{type}.{member.Name}"].FirstOrDefault() is { } summary
            ? Regex.Replace(string.Concat(summary.Nodes().Select(ToMarkdown)), @"\s+", " ").Trim()
            : Common.GetValueOrDefault(property.Name, "");
    }

    private static string ToMarkdown(XNode node) => node switch
    {
        XText text => text.Value,
        XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
        _ => throw new NotSupportedException($"Users of the API cannot follow {node}. Move it to the remarks."),
    };
}
