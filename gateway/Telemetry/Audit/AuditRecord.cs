using System.Text.Json.Serialization;

namespace Gateway.Telemetry.Audit;

/// <summary>One line of the audit trail. Scripts and syslog servers rely on the names.</summary>
/// <param name="Number">The sequence number at this gateway.</param>
/// <param name="By">"NFS", "SMB" or "HTTP".</param>
/// <param name="User">A user name, or a uid that no user has.</param>
/// <param name="From">The address of the client.</param>
/// <param name="Did">The action.</param>
/// <param name="Result">"ok", "denied", "quota", "full", "failed", or "unknown" if the gateway lost the volume meanwhile.</param>
/// <param name="To">The new path of a rename.</param>
/// <param name="Detail">The request of an administrator, or the number of lost records.</param>
internal sealed record AuditRecord(
    long Number, DateTime Time, string Gateway, string By, string User, string From, string Did, string Result,
    string? Volume = null, string? Path = null, string? To = null, string? Detail = null)
{
    /// <summary>The values of <see cref="Did"/>. The first ones are in the order of <see cref="FileSystem.Audit.AuditAction"/>.</summary>
    public static IReadOnlyList<string> Verbs { get; } =
        ["create", "remove", "rename", "link", "write", "truncate", "permit", "read", "restore", "logon", "administer", "lose"];
}

[JsonSerializable(typeof(AuditRecord))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
internal sealed partial class AuditJson : JsonSerializerContext;
