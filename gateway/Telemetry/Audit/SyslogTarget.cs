using System.Text.Json.Serialization;

namespace Gateway.Telemetry.Audit;

/// <param name="Server">A host, with a port unless that is 6514.</param>
/// <param name="Authority">The PEM certificates of the trusted CAs; empty for the system's trust store.</param>
/// <param name="Certificate">
/// In PEM, with its chain: the certificate that gateways present to the server (RFC 5425 §4.2.1). Null for none.
/// </param>
/// <param name="Key">The private key of that certificate, in PEM. It is stored encrypted.</param>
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
