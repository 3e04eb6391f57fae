using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Gateway.Users;

namespace Gateway.Api;

/// <summary>Describes the routes by OpenAPI 3.1. A test keeps <c>docs/openapi.json</c> equal to this.</summary>
internal sealed class OpenApi
{
    private readonly JsonObject _schemas = [];

    public static string Document =>
        field ??= new OpenApi().Describe().ToJsonString(new JsonSerializerOptions { WriteIndented = true }) + "\n";

    private static JsonObject With(string name, JsonNode value) => new() { [name] = value };

    private static JsonObject Parameter(string name, bool isInPath) => new()
    {
        ["name"] = name,
        ["in"] = isInPath ? "path" : "query",
        ["required"] = isInPath,
        ["schema"] = With("type", name switch
        {
            "limit" or "after" => "integer",
            "force" or "now" or "replace" or "recursive" or "day" => "boolean",
            _ => "string",
        }),
    };

    private JsonObject Describe()
    {
        var paths = new JsonObject();
        foreach (var route in Routes.All) (paths["/" + route.Path] ??= new JsonObject())[route.Method.ToLowerInvariant()] = Describe(route);
        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "Nasgate", ["version"] = "1" },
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
        var operation = new JsonObject { ["summary"] = route.Summary, ["x-role"] = ApiJson.NameOf(route.Role) };
        if (route.Command.Length > 0) operation["x-command"] = $"nasgate {route.Command}";
        if (route.Role == Role.None) operation["security"] = new JsonArray();

        var inPath = route.Path.Split('/').Where(part => part[0] == '{').Select(part => Parameter(part[1..^1], true));
        operation["parameters"] = new JsonArray([.. inPath, .. route.Query.Select(name => Parameter(name, false))]);
        if (route.Body is not null) operation["requestBody"] = Content("The request", route.Body);
        var responses = route.Answer is null ? With("204", With("description", "Done")) : With("200", Content("The answer", route.Answer));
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
        if (contract.Kind != JsonTypeInfoKind.Object) return contract.GetJsonSchemaAsNode(new() { TreatNullObliviousAsNonNullable = true });

        var name = type.Name.Split('`')[0] + type.GenericTypeArguments.FirstOrDefault()?.Name;
        _schemas[name] ??= new JsonObject
        {
            ["type"] = "object",
            ["required"] = new JsonArray([.. contract.Properties.Where(one => one.IsRequired).Select(one => (JsonNode)one.Name)]),
            ["properties"] = new JsonObject(contract.Properties.Select(one => KeyValuePair.Create(one.Name, (JsonNode?)SchemaOf(one)))),
        };
        return With("$ref", $"#/components/schemas/{name}");
    }

    private JsonNode SchemaOf(JsonPropertyInfo property) => property.IsGetNullable
        ? With("anyOf", new JsonArray(SchemaOf(property.PropertyType), With("type", "null")))
        : SchemaOf(property.PropertyType);
}
