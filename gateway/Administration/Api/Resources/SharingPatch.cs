using System.Text.Json;
using System.Text.Json.Nodes;

namespace Gateway.Administration.Api.Resources;

/// <summary>The body of a PATCH: the fields that it names replace those of a record. A list is replaced as a whole.</summary>
/// <remarks>Unlike in RFC 7396, null is refused: it would reset a field, and the default of a directory is the whole volume.</remarks>
internal sealed class SharingPatch<T>
    where T : class
{
    private readonly JsonNode _values;
    private readonly string[] _names;

    /// <exception cref="ApiException">The body is not a part of the record.</exception>
    public SharingPatch(JsonElement body)
    {
        if (body.ValueKind != JsonValueKind.Object) throw ApiException.Invalid("the request must be an object: { … }");
        try
        {
            _values = JsonSerializer.SerializeToNode(body.Deserialize<T>(ApiJson.Strict), ApiJson.Options)!;
            _names = [.. body.EnumerateObject().Select(field => field.Name)];
        }
        catch (JsonException error)
        {
            throw ApiException.Invalid(JsonMistake.Describe(error, ApiJson.Strict.GetTypeInfo<T>()));
        }
    }

    public bool Names(string field) => _names.Contains(field);

    public T ApplyTo(T record)
    {
        var fields = JsonSerializer.SerializeToNode(record, ApiJson.Options)!.AsObject();
        foreach (var name in _names)
        {
            // Some fields are not written while they have their default.
            if (_values[name] is { } value) fields[name] = value.DeepClone();
            else fields.Remove(name);
        }

        return fields.Deserialize<T>(ApiJson.Options)!;
    }
}
