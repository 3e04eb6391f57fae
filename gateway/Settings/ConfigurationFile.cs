using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Gateway.Settings;

/// <summary>
/// Reads a configuration file leniently: a null value counts as absent, and 65534.0 counts as a whole number.
/// </summary>
internal static class ConfigurationFile
{
    /// <exception cref="SettingException">The file cannot be read or is not JSON. The message says where.</exception>
    public static IConfiguration Read(string path)
    {
        if (!File.Exists(path) && !Directory.Exists(path)) throw new SettingException($"the configuration file '{path}' does not exist");
        try
        {
            return Parse(WrittenText.ReadFile(path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new SettingException($"the configuration file '{path}' cannot be read: {error.Message}");
        }
        catch (JsonException error)
        {
            throw new SettingException($"the configuration file '{path}' is not valid JSON: {WrittenJson.Complaint(error)}");
        }
        catch (FormatException error)
        {
            // Two names that differ only in case are the same name.
            throw new SettingException($"the configuration file '{path}' is ambiguous: {error.Message}");
        }
    }

    private static IConfigurationRoot Parse(string text)
    {
        if (string.IsNullOrWhiteSpace(text)) throw new JsonException("it is empty; write { } for no settings");

        using var document = JsonDocument.Parse(text, WrittenJson.Options);
        if (document.RootElement.ValueKind != JsonValueKind.Object) throw new JsonException("it must be one object: { … }");

        using var plain = new MemoryStream();
        using (var writer = new Utf8JsonWriter(plain)) Write(writer, document.RootElement, "");
        plain.Position = 0;
        return new ConfigurationBuilder().AddJsonStream(plain).Build();
    }

    private static void Write(Utf8JsonWriter writer, JsonElement value, string place)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var property in value.EnumerateObject().Where(property => property.Value.ValueKind != JsonValueKind.Null))
                {
                    writer.WritePropertyName(property.Name);
                    Write(writer, property.Value, place.Length == 0 ? property.Name : $"{place}.{property.Name}");
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var (at, item) in value.EnumerateArray().Index())
                    Write(writer, item, string.Create(CultureInfo.InvariantCulture, $"{place}[{at}]"));
                writer.WriteEndArray();
                break;
            case JsonValueKind.Null:
                throw new JsonException($"{place} is null");
            case JsonValueKind.Number when value.TryGetDecimal(out var number) && decimal.IsInteger(number):
                writer.WriteRawValue(number.ToString("0", CultureInfo.InvariantCulture));
                break;
            default:
                value.WriteTo(writer);
                break;
        }
    }
}
