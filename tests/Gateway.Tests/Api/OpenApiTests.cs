using Gateway.Api;
using Gateway.Cli;

namespace Gateway.Tests.Api;

public sealed class OpenApiTests
{
    [Test]
    public void The_document_in_the_repository_is_current() => Assert.That(
        File.ReadAllText(ApiFixture.InRepository("docs/openapi.json")), Is.EqualTo(OpenApi.Document), "see CONTRIBUTING.md, The console");

    [Test]
    public void Every_operation_has_its_command()
    {
        var root = Commands.Root(_ => null);
        Assert.That(Routes.All.Where(route => route.Command.Length == 0).Select(route => route.Path), Is.EquivalentTo(["openapi.json", "volumes/{volume}/tickets"]));
        foreach (var route in Routes.All.Where(route => route.Command.Length > 0))
            Assert.That(root.Parse(route.Command).CommandResult.Command.Name, Is.EqualTo(route.Command.Split(' ')[^1]));
    }
}
