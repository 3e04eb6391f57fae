using System.Text.Json;

namespace Gateway.Telemetry.Audit;

/// <summary>Records as lines of JSON.</summary>
internal static class AuditLines
{
    public static void Write(Stream lines, AuditRecord record)
    {
        lines.Write(JsonSerializer.SerializeToUtf8Bytes(record, AuditJson.Default.AuditRecord));
        lines.WriteByte((byte)'\n');
    }

    /// <summary>Reads up to the first line that is incomplete, as a crash may leave it.</summary>
    public static List<AuditRecord> Read(Stream lines)
    {
        var records = new List<AuditRecord>();
        using var reader = new StreamReader(lines, leaveOpen: true);
        while (reader.ReadLine() is { } line && TryParse(line) is { } record) records.Add(record);
        return records;
    }

    public static AuditRecord? TryParse(string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, AuditJson.Default.AuditRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
