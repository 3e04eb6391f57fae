using System.Globalization;
using System.Text.Json;

namespace Gateway.Telemetry.Audit;

/// <summary>An audit record as a syslog message (RFC 5424), prefixed with its length (RFC 5425).</summary>
internal static class SyslogMessage
{
    /// <summary>Facility 13, log audit, with severity 6, informational.</summary>
    private const int Priority = 13 * 8 + 6;

    // JSON escapes everything beyond ASCII, so the length in characters is the length in bytes.
    public static string Frame(AuditRecord record)
    {
        var json = JsonSerializer.Serialize(record, AuditJson.Default.AuditRecord);
        var message = string.Create(
            CultureInfo.InvariantCulture,
            $"<{Priority}>1 {record.Time:yyyy-MM-ddTHH:mm:ss.ffffff}Z {record.Gateway} nasgate - audit - {json}");
        return string.Create(CultureInfo.InvariantCulture, $"{message.Length} {message}");
    }
}
