using System.Text.Json;

namespace Gateway.Replication.Control;

/// <summary>These values as human-readable JSON.</summary>
internal static class ControlJson
{
    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    public static string Write<TValue>(TValue value) => JsonSerializer.Serialize(value, Readable);

    /// <summary>Null for invalid JSON, which may have been written by hand.</summary>
    public static TValue? Read<TValue>(string json)
        where TValue : class
    {
        try
        {
            return JsonSerializer.Deserialize<TValue>(json, Readable);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
