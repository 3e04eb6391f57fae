using System.Text.Json.Serialization;

namespace Gateway.Telemetry.Audit;

/// <param name="Server">The syslog server, with a port unless that is 6514.</param>
/// <param name="Authority">The CA certificates that verify the server, in PEM. Empty for those of the system.</param>
/// <param name="Certificate">The client certificate with its chain, in PEM (RFC 5425 §4.2.1).</param>
/// <param name="Key">The private key of the client certificate, in PEM. It is stored encrypted.</param>
internal sealed record SyslogTarget(
    string Server,
    string Authority = "",
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Certificate = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Key = null)
{
    public const int UsualPort = 6514;

    // The generated method would print the key too.
    public override string ToString() => Server;
}
