using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Gateway.Settings;

namespace Gateway.Administration.Api;

/// <summary>Lets requests give sizes, counts and durations as the commands take them: <c>"hardBytes": "1.5T"</c>.</summary>
internal sealed class QuantityConverter(Setting<long>.TryParse tryParse, Func<string, string> mistakeIn) : JsonConverterFactory
{
    private static readonly QuantityConverter Size = new(SizeText.TryParse, SizeText.MistakeIn);
    private static readonly QuantityConverter Count = new(CountText.TryParse, CountText.MistakeIn);

    /// <summary>Chooses the converter of each whole number by the unit that ends its name.</summary>
    public static void Attach(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(property => Size.CanConvert(property.PropertyType)))
        {
            bool Is(string unit) => property.Name.EndsWith(unit, StringComparison.OrdinalIgnoreCase);
            property.CustomConverter ??= Is("bytes") || Is("bytesPerSecond") ? Size
                : Is("files") ? Count
                : Is("seconds") ? Duration(TimeSpan.FromSeconds(1), "seconds")
                : Is("hours") ? Duration(TimeSpan.FromHours(1), "hours")
                : Is("days") ? Duration(TimeSpan.FromDays(1), "days")
                : null;
        }
    }

    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert == typeof(int) || typeToConvert == typeof(long) || typeToConvert == typeof(long?);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        typeToConvert == typeof(int) ? new Whole<int>(this)
        : typeToConvert == typeof(long) ? new Whole<long>(this)
        : new Optional(this);

    private static QuantityConverter Duration(TimeSpan unit, string units) => new(
        (string text, out long count) => DurationText.TryParseWhole(text, unit, out count),
        text => DurationText.MistakeInWhole(text, units));

    private long Read(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.String) return reader.GetInt64();

        var text = reader.GetString()!;
        return tryParse(text, out var value) ? value : throw new JsonException(mistakeIn(text));
    }

    private sealed class Whole<T>(QuantityConverter quantity) : JsonConverter<T>
        where T : IBinaryInteger<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            T.CreateSaturating(quantity.Read(ref reader));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(long.CreateChecked(value));
    }

    private sealed class Optional(QuantityConverter quantity) : JsonConverter<long?>
    {
        public override long? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            quantity.Read(ref reader);

        public override void Write(Utf8JsonWriter writer, long? value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value!.Value);
    }
}
