using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Access;
using Gateway.Identity.Users;

namespace Gateway.Tests.Administration.Api;

/// <summary>Describes the routes by OpenAPI 3.1. This makes <c>docs/openapi.json</c>, which the gateway serves.</summary>
internal sealed class OpenApi
{
    private const string Introduction =
        "Administers a Nasgate cluster and its files. Any gateway accepts any request. Sizes are bytes, times follow RFC 3339, and errors "
        + "RFC 9457. Later releases only add to version 1, so ignore fields that you do not know.";

    private readonly JsonObject _schemas = [];

    public static string Document =>
        field ??= new OpenApi().Describe().ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n";

    private static JsonObject With(string name, JsonNode value) => new() { [name] = value };

    /// <summary>
    /// The method and the fixed parts of the path. A part before a parameter is singular: <c>deleteVolumeSnapshot</c>. Generated clients
    /// use it as a function name, so it must never change.
    /// </summary>
    private static string IdOf(Route route)
    {
        var parts = route.Path.Split('/');
        var words = parts.Index().Where(part => part.Item[0] != '{')
            .Select(part => parts.ElementAtOrDefault(part.Index + 1) is ['{', ..] ? part.Item.TrimEnd('s') : part.Item)
            .SelectMany(part => part.Split('-', '.'));
        return route.Method.ToLowerInvariant() + string.Concat(words.Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
    }

    private static string DescriptionOf(Route route) =>
        $"{route.Summary}. "
        + (route.Role == Role.None ? "Needs no token." : $"Needs at least the role {ApiJson.NameOf(route.Role)}.")
        + (PersonalRoutes.Includes(route) ? " Users with a lower role or none may call it for their own account and files." : "")
        + route.Method switch
        {
            "PUT" when route.Body is not null && !route.IsTransfer => " A field that is left out gets its default.",
            "PATCH" => " A field that is left out keeps its value.",
            _ => "",
        }
        + (route.Command.Length > 0 ? $" On the command line: `nasgate {route.Command}`." : "");

    // Without a format, generators choose 32 bits.
    private static string? FormatOf(Type type) => type.IsEnum ? null : Type.GetTypeCode(type) switch
    {
        TypeCode.Int64 or TypeCode.UInt64 or TypeCode.UInt32 => "int64",
        TypeCode.Int32 or TypeCode.Int16 or TypeCode.UInt16 or TypeCode.Byte => "int32",
        TypeCode.Double => "double",
        _ => null,
    };

    private JsonObject Describe()
    {
        var paths = new JsonObject();
        foreach (var route in Routes.All) (paths["/" + route.Path] ??= new JsonObject())[route.Method.ToLowerInvariant()] = Describe(route);
        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "Nasgate", ["version"] = "1", ["description"] = Introduction },
            ["servers"] = new JsonArray(With("url", Route.Prefix.TrimEnd('/'))),
            ["security"] = new JsonArray(With("token", new JsonArray())),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = With("token", new JsonObject { ["type"] = "http", ["scheme"] = "bearer" }),
                ["responses"] = With("Problem", Content("An error", typeof(Problem), "application/problem+json")),
                ["schemas"] = _schemas,
            },
        };
    }

    private JsonObject Describe(Route route)
    {
        var operation = new JsonObject
        {
            ["operationId"] = IdOf(route),
            ["summary"] = route.Summary,
            ["description"] = DescriptionOf(route),
            ["x-role"] = ApiJson.NameOf(route.Role),
        };
        if (route.Command.Length > 0) operation["x-command"] = $"nasgate {route.Command}";
        if (route.Role == Role.None) operation["security"] = new JsonArray();

        var inPath = route.Path.Split('/').Where(part => part[0] == '{').Select(part => OpenApiParameters.Describe(part[1..^1], true));
        operation["parameters"] = new JsonArray([.. inPath, .. route.Query.Select(name => OpenApiParameters.Describe(name, false))]);
        if (route.Body is not null)
        {
            operation["requestBody"] = Content("The request", route.Body);
            operation["requestBody"]!["required"] = true;
        }

        var responses = route.Answer is null ? With("204", With("description", "Done")) : With("200", Content("The result", route.Answer));
        if (route is { Path: "volumes/{volume}/content", Answer: { } content }) responses["206"] = Content("The requested range", content);
        responses["default"] = With("$ref", "#/components/responses/Problem");
        operation["responses"] = responses;
        return operation;
    }

    private JsonObject Content(string description, Type type, string media = "application/json") => new()
    {
        ["description"] = description,
        ["content"] = type == typeof(Stream) ? With("*/*", new JsonObject()) : With(media, With("schema", SchemaOf(type))),
    };

    // The exporter would repeat each object where it is used. Generators of clients need them by name.
    private JsonNode SchemaOf(Type type)
    {
        var contract = ApiJson.Strict.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        if (contract.Kind == JsonTypeInfoKind.Enumerable)
            return new JsonObject { ["type"] = "array", ["items"] = SchemaOf(contract.ElementType!) };
        if (contract.Kind == JsonTypeInfoKind.Dictionary)
            return new JsonObject { ["type"] = "object", ["additionalProperties"] = SchemaOf(contract.ElementType!) };
        if (contract.Kind != JsonTypeInfoKind.Object)
        {
            var schema = contract.GetJsonSchemaAsNode(new() { TreatNullObliviousAsNonNullable = true });
            if (FormatOf(contract.Type) is { } format) schema["format"] = format;
            return schema;
        }

        var name = type.Name.Split('`')[0] + type.GenericTypeArguments.FirstOrDefault()?.Name;
        _schemas[name] ??= new JsonObject
        {
            ["type"] = "object",
            ["required"] = new JsonArray([.. contract.Properties.Where(one => one.IsRequired).Select(one => (JsonNode)one.Name)]),
            ["properties"] = new JsonObject(contract.Properties.Select(one => KeyValuePair.Create(one.Name, SchemaOf(one)))),
        };
        return With("$ref", $"#/components/schemas/{name}");
    }

    private JsonNode? SchemaOf(JsonPropertyInfo property)
    {
        var schema = SchemaOf(property.PropertyType);
        if (property.IsGetNullable) schema = With("anyOf", new JsonArray(schema, With("type", "null")));
        schema["description"] = OpenApiFields.Describe(property);
        return schema;
    }
}
