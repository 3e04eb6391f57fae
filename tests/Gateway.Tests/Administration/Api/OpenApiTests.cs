using System.Text.Json.Nodes;
using Gateway.Administration.Api;
using Gateway.Cli;

namespace Gateway.Tests.Administration.Api;

public sealed class OpenApiTests
{
    [Test]
    public void The_document_in_the_repository_is_current()
    {
        var path = ApiFixture.InRepository("docs/openapi.json");
        if (Environment.GetEnvironmentVariable("UPDATE_REFERENCE") == "1") File.WriteAllText(path, OpenApi.Document);
        Assert.That(File.ReadAllText(path), Is.EqualTo(OpenApi.Document), "UPDATE_REFERENCE=1 rewrites it");
    }

    [Test]
    public void Operations_have_ids_of_their_own_and_descriptions()
    {
        var operations = Objects().Where(one => one.ContainsKey("x-role")).ToList();
        Assert.That(operations, Has.Count.EqualTo(Routes.All.Length));
        Assert.That(
            operations.Select(one => $"{one["operationId"]}"),
            Is.Unique.And.SupersetOf(new[] { "getVolumes", "getVolume", "deleteVolumeSnapshot", "putSettingsAuditReads" }));
        Assert.That(operations.Select(one => $"{one["description"]}"), Has.None.Empty);
    }

    [Test]
    public void Parameters_have_descriptions() => Assert.That(
        Objects().Where(one => one["in"] is JsonValue && $"{one["description"]}".Length == 0).Select(one => $"{one["name"]}"), Is.Empty, "see OpenApiParameters");

    [Test]
    public void Fields_have_descriptions_and_descriptions_have_fields()
    {
        var fields = JsonNode.Parse(OpenApi.Document)!["components"]!["schemas"]!.AsObject()
            .SelectMany(schema => schema.Value!["properties"]!.AsObject(), (schema, field) => (Name: $"{schema.Key}.{field.Key}", field.Key, field.Value))
            .ToList();

        Assert.That(fields.Where(one => $"{one.Value!["description"]}".Length == 0).Select(one => one.Name), Is.Empty, "these need a doc comment");
        Assert.That(OpenApiFields.Common.Keys.Except(fields.Select(one => one.Key)), Is.Empty);
    }

    [Test]
    public void Integers_say_how_wide_they_are()
    {
        Assert.That(Objects().Where(one => $"{one["type"]}" == "integer" && one["format"] is null).Select(one => one.GetPath()), Is.Empty);
        Assert.That($"{JsonNode.Parse(OpenApi.Document)!["components"]!["schemas"]!["FileEntry"]!["properties"]!["bytes"]!["format"]}", Is.EqualTo("int64"));
    }

    [Test]
    public void Every_operation_has_its_command()
    {
        var root = Commands.Root(_ => null);
        Assert.That(Routes.All.Where(route => route.Command.Length == 0).Select(route => route.Path), Is.EquivalentTo([
            "openapi.json", "volumes/{volume}/tickets", "volumes/{volume}/selections", "volumes/{volume}/uploads/{upload}",
        ]));
        foreach (var route in Routes.All.Where(route => route.Command.Length > 0))
        {
            var words = Synonyms.Resolve(root, [.. route.Command.Split(' '), "--help"]);
            Assert.That(root.Parse(words).CommandResult.Command.Name, Is.EqualTo(words[^2]));
        }
    }

    private static IEnumerable<JsonObject> Objects() => Below(JsonNode.Parse(OpenApi.Document));

    private static IEnumerable<JsonObject> Below(JsonNode? node) => node switch
    {
        JsonObject one => one.SelectMany(pair => Below(pair.Value)).Prepend(one),
        JsonArray many => many.SelectMany(Below),
        _ => [],
    };
}
